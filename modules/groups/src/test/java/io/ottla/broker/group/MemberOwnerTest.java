package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.core.MemberSettings;
import io.ottla.common.security.Caller;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberOwnerTest {
  private static final MemberSettings NO_OWNER = new MemberSettings(true, new TreeMap<>());

  private static Caller alice(String... groups) {
    return new Caller("User:alice", Set.of(groups), "");
  }

  private static MemberSettings legacy(String groups) {
    return new MemberSettings(true, new TreeMap<>(Map.of("principal", "User:alice", "principal.groups", groups)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Group:x\nUser:admin", "Group:x\nGroup:operators", "Group:x\",\"Group:operators", "Group:\\",
      "Group:", "Group:ä\r\n"})
  void aGroupStaysOnePrincipalWhateverItsNameContains(String group) {
    Caller owner = alice("Group:staff", group);
    assertThat(MemberOwner.of(MemberOwner.set(NO_OWNER, owner))).isEqualTo(owner);
  }

  @Test
  void anOwnerMayHaveNoGroupsAndAMemberNoOwner() {
    assertThat(MemberOwner.of(MemberOwner.set(NO_OWNER, alice()))).isEqualTo(alice());
    assertThat(MemberOwner.of(NO_OWNER)).isNull();
  }

  @Test
  void aMemberStoredByAnOlderBrokerLoads() {
    assertThat(MemberOwner.of(legacy(""))).isEqualTo(alice());
    assertThat(MemberOwner.of(legacy("Group:a\nGroup:b"))).isEqualTo(alice("Group:a", "Group:b"));
  }

  @Test
  void linesStoredByAnOlderBrokerNeverNameAUser() {
    assertThat(MemberOwner.of(legacy("Group:a\nUser:admin\nGroup:a"))).isEqualTo(alice("Group:a"));
  }
}
