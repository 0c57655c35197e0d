package io.ottla.controller.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.EndSessionsRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleSessionControlTest {
  private MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of());

  private void append(List<MetadataRecord> records) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, records);
  }

  private void alice(UserAction action, boolean enabled) {
    append(SecurityControl.alter(image, AlterSecurityRequest.of(new UserChange("alice", action, "v", enabled)),
        new SeededSource(1)).records());
  }

  private void signOut(String user, long signInIndex) {
    append(ConsoleSessionControl.signOut(image, new EndSessionsRequest(user, signInIndex)).records());
  }

  private boolean hasEnded(String user, long signInIndex) {
    return image.security().endedSessions().includes(EndedSessions.keyOf(user), signInIndex);
  }

  @Test
  void aSignOutEndsTheUsersEarlierSessionsAndItsRetrySparesLaterOnes() {
    long first = image.index();
    signOut("alice", first);
    long second = image.index();
    signOut("alice", first);
    assertThat(hasEnded("alice", first)).isTrue();
    assertThat(hasEnded("alice", second)).isFalse();
    assertThat(hasEnded("bob", first)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"UPDATE", "DELETE"})
  void aSessionStaysEndedWhenItsDisabledUserIsEnabledOrDeleted(UserAction action) {
    alice(UserAction.CREATE, true);
    long signIn = image.index();
    alice(UserAction.UPDATE, false);
    alice(action, true);
    assertThat(hasEnded("alice", signIn)).isTrue();
    assertThat(hasEnded("alice", image.index())).isFalse();
  }

  @Test
  void anyNumberOfSignOutsKeepsTheMetadataBoundedAndRevivesNoSession() {
    long start = image.index();
    int users = ConsoleSessionControl.MAX_USERS + 300;
    for (int user = 0; user < users; user++) {
      signOut("token-" + user, start + user);
    }
    assertThat(image.security().endedSessions().byUser().size()).isLessThanOrEqualTo(ConsoleSessionControl.MAX_USERS);
    for (int user = 0; user < users; user++) {
      assertThat(hasEnded("token-" + user, start + user)).isTrue();
    }
    assertThat(hasEnded("bystander", start + 1_000)).isFalse();
  }

  @Test
  void theRequestHasAFixedForm() throws IOException {
    EndSessionsRequest request = new EndSessionsRequest("alice", 7);
    String json = "{\"user\":\"alice\",\"signInIndex\":7}";
    assertThat(AdminCall.of(request).path()).isEqualTo("/cluster/v1/sessions/end");
    assertThat(new String(WireJson.write(request), UTF_8)).isEqualTo(json);
    assertThat(WireJson.read(json.getBytes(UTF_8), EndSessionsRequest.class)).isEqualTo(request);
  }

  @Test
  void aClusterGetsARandomSecretThatBackupsOmit() {
    ClusterControl control = new ClusterControl(
        ControlSettings.of(TestCluster.CLUSTER, new TreeMap<>(Map.of("durability", "sync")), TestCluster.SESSION_MS),
        new SeededSource(1));
    control.activate(0);
    control.appended(1, 1, control.nextPeriodicTask(0).orElseThrow().records(), 0);
    assertThat(control.speculative().security().scram().seed()).hasSize(64);
    assertThat(control.nextPeriodicTask(1)).isEmpty();
    assertThat(AlterSecurityRequest.recreating(control.speculative().security()))
        .isEqualTo(AlterSecurityRequest.ofUsers(List.of()));
  }
}
