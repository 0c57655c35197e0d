package io.ottla.common.metadata;

import static io.ottla.common.metadata.MetadataFixtures.next;
import static io.ottla.common.metadata.MetadataFixtures.oneOfEachOfSecurity;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.metadata.MetadataLevel.UnsupportedLevelException;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.EndSessions;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class SecurityRecordsTest {
  private static final MetadataImage RAISED = next(MetadataImage.EMPTY,
      new FeatureLevel(MetadataLevel.FEATURE, 2));
  private static final List<SecurityRecord> ALL = oneOfEachOfSecurity();
  private static final List<SecurityRecord> SCRAM = MetadataFixtures.oneOfEachOfScram();

  /** What is not removed again: user, key, entry, quota. */
  private static MetadataImage filled() {
    return next(RAISED, ALL.subList(0, 4).toArray(MetadataRecord[]::new));
  }

  @Test
  void recordsMakeAndRemoveWhatTheyName() {
    SecurityImage filled = filled().security();
    assertThat(filled.user("älice").orElseThrow().enabled()).isTrue();
    assertThat(filled.key("k1").orElseThrow().user()).isEqualTo("älice");
    assertThat(filled.acls()).hasSize(1);
    assertThat(filled.quotas().get(new QuotaEntity("älice", "app", null))).containsEntry("producer_byte_rate", 1e6);
    assertThat(filled.changedAt()).isEqualTo(2);

    MetadataImage image = next(filled(), ALL.get(6), ALL.get(7)); // the entry, and the user with the key
    assertThat(image.security().users()).isEmpty();
    assertThat(image.security().keys()).isEmpty();
    assertThat(image.security().acls()).isEmpty();
    assertThat(next(image).security().changedAt()).isEqualTo(3);
  }

  @Test
  void aSnapshotHasAllOfIt() throws IOException {
    MetadataImage image = filled();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageSnapshot.write(image, out);
    assertThat(out.toString(UTF_8)).startsWith("""
        {"type":"Snapshot","version":1,"index":2,"term":0}
        {"type":"FeatureLevel","version":1,"name":"metadata.level","level":2}
        {"type":"User","version":1,"name":"älice","verifier":"pbkdf2-sha256$1$c2FsdA==$aGFzaA==","enabled":true}
        {"type":"ApiKey","version":1,"keyId":"k1","user":"älice","hash":"aGFzaA==","description":"for the \\"shop\\"",\
        "createdMs":1700000000000,"expiresMs":-1}
        {"type":"Acl","version":1,"resourceType":"TOPIC","resourceName":"a-","patternType":"PREFIXED",\
        "principal":"User:älice","host":"*","operation":"WRITE","permission":"ALLOW"}
        {"type":"Quota","version":1,"user":"älice","clientId":"app","key":"producer_byte_rate","value":"1000000.0"}
        {"type":"End",""");

    MetadataImage read = ImageSnapshot.read(new ByteArrayInputStream(out.toByteArray()), 2, 0);
    assertThat(read.security()).isEqualTo(image.security());
    assertThat(read.level()).isEqualTo(2);
  }

  @Test
  void endedSessionsSurviveASnapshot() throws IOException {
    MetadataRecord[] ends = {new EndSessions("a", 2), new EndSessions("b", 4), new EndSessions(null, 3),
        new EndSessions("b", 1)};
    MetadataImage image = next(filled(), ends);
    assertThat(image.security().changedAt()).isEqualTo(filled().index());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageSnapshot.write(image, out);
    assertThat(ImageSnapshot.read(new ByteArrayInputStream(out.toByteArray()), image.index(), image.term()).security()
        .endedSessions()).isEqualTo(new EndedSessions(3, TreePMap.singleton("b", 4L)));
  }

  @Test
  void theDigestTellsEveryDifference() {
    MetadataImage other = next(RAISED, new UserRecord(new User("älice", "another", true)));
    assertThat(List.of(next(MetadataImage.EMPTY).digest(), RAISED.digest(), next(RAISED, ALL.getFirst()).digest(),
        other.digest(), filled().digest())).doesNotHaveDuplicates();
  }

  /** A node must not guess: it may have skipped what its successors rely on. */
  @Test
  void aLevelThatThisVersionDoesNotKnowIsRefusedInWords() {
    assertThatThrownBy(() -> next(RAISED, new FeatureLevel(MetadataLevel.FEATURE, 9)))
        .isInstanceOf(UnsupportedLevelException.class)
        .hasMessage("The cluster has metadata.level 9, and this version supports " + MetadataLevel.SUPPORTED
            + ": start a newer version.");
    String entry = """
        [{"type":"FeatureLevel","version":1,"name":"metadata.level","level":9},{"type":"Novelty","version":1}]""";
    assertThatThrownBy(() -> MetadataJson.decode(entry.getBytes(UTF_8))).isInstanceOf(UnsupportedLevelException.class);
  }

  /** A user and an API key with one SCRAM credential each. */
  private static MetadataImage withScram() {
    return next(filled(),
        SCRAM.subList(0, 3).toArray(MetadataRecord[]::new));
  }

  private static List<String> scramAfter(MetadataRecord change) {
    return next(withScram(), change).security().scram().credentials().keySet().stream().map(String::valueOf).toList();
  }

  @Test
  void scramCredentialsAreRemovedWithTheirUserOrApiKey() {
    assertThat(scramAfter(SCRAM.getLast())).containsExactly("SCRAM-SHA-512 of key k1 of user älice");
    assertThat(scramAfter(new RemoveApiKey("k1"))).containsExactly("SCRAM-SHA-256 of user älice");
    assertThat(scramAfter(new ApiKeyRecord(new ApiKey("k1", "älice", "another", "", 0, ApiKey.NEVER))))
        .containsExactly("SCRAM-SHA-256 of user älice");
    assertThat(scramAfter(new RemoveUser("älice"))).isEmpty();
  }

  @Test
  void aSnapshotAndTheDigestIncludeScramCredentials() throws IOException {
    MetadataImage image = withScram();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageSnapshot.write(image, out);
    MetadataImage read = ImageSnapshot.read(new ByteArrayInputStream(out.toByteArray()), image.index(), 0);
    assertThat(read.security()).isEqualTo(image.security());
    assertThat(read.security().scram().credentials()).hasSize(2);
    assertThat(next(image, SCRAM.getLast()).digest()).isNotEqualTo(image.digest());
  }

  @Test
  void aScramCredentialNeedsAnOwner() {
    assertThatThrownBy(() -> next(withScram(), new RemoveApiKey("k1"), SCRAM.get(2)))
        .isInstanceOf(MetadataReplayException.class).hasMessageContaining("unknown user or API key");
  }

  @Test
  void theTextOfScramRecordsAndImagesHasNoSecret() {
    assertThat(SCRAM + " " + withScram().security()).doesNotContain("5eed", "c2FsdA", "c3RvcmVk", "c2VydmVy");
  }
}
