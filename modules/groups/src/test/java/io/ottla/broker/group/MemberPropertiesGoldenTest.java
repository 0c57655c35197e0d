package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.partition.Isolation;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** An HTTP consumer's settings and owner are properties of its member, in group requests and in state records. */
class MemberPropertiesGoldenTest {

  @Test
  void everyPropertyHasItsReleasedForm() throws IOException {
    GoldenFile golden = GoldenFile.open("member-properties.txt");
    for (Isolation isolation : Isolation.values()) {
      golden.check("settings " + isolation.name(),
          new ConsumerSettings("json", "earliest", "none", 2, 100, 500, 45_000, true, "creation-1", isolation),
          settings -> WireJson.write(settings.toStored()),
          bytes -> ConsumerSettings.of(WireJson.read(bytes, MemberSettings.class)));
    }
    Caller owner = new Caller("User:alice", Set.of("Group:admins", "Group:staff"), "");
    byte[] current = golden.encoded("owner with JSON groups",
        WireJson.write(MemberOwner.set(new MemberSettings(true, new TreeMap<>()), owner)));
    for (byte[] stored : List.of(current, golden.released("owner"))) {
      assertThat(MemberOwner.of(WireJson.read(stored, MemberSettings.class))).isEqualTo(owner);
    }
    golden.verify();
  }
}
