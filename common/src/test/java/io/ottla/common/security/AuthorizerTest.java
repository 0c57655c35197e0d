package io.ottla.common.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizerTest {
  private static final Caller ALICE = new Caller("User:alice", Set.of("Group:staff"), "10.0.0.1");

  /**
   * {@code +} allows, {@code -} denies; {@code a*} stands for all names that begin with a, {@code @} goes before a
   * host.
   */
  private static Acl acl(String text) {
    String[] words = text.substring(1).split(" ");
    boolean prefixed = words[2].length() > 1 && words[2].endsWith("*");
    return new Acl(ResourceType.TOPIC, prefixed ? words[2].substring(0, words[2].length() - 1) : words[2],
        prefixed ? PatternType.PREFIXED : PatternType.LITERAL, words[0], words.length > 3 ? words[3] : Acl.ANY,
        AclOperation.valueOf(words[1]), text.startsWith("+") ? Permission.ALLOW : Permission.DENY);
  }

  private static Authorizer authorizer(String acls) {
    return new Authorizer(
        acls == null ? List.of() : Arrays.stream(acls.split(";")).map(String::strip).map(AuthorizerTest::acl).toList(),
        Set.of("User:admin", "Group:root"), false);
  }

  @ParameterizedTest(name = "{0}: {1} {2} is {3}")
  @CsvSource(textBlock = """
      ,                                                        READ,             a-1, false
      +User:alice READ a-1,                                    READ,             a-1, true
      +User:alice READ a-1,                                    READ,             a-2, false
      +User:alice READ a-1,                                    WRITE,            a-1, false
      +User:bob READ a-1,                                      READ,             a-1, false
      +User:* READ a-1,                                        READ,             a-1, true
      +Group:staff READ a-1,                                   READ,             a-1, true
      +Group:others READ a-1,                                  READ,             a-1, false
      +User:alice READ *,                                      READ,             a-1, true
      +User:alice READ a-*,                                    READ,             a-1, true
      +User:alice READ a-*,                                    READ,             a-,  true
      +User:alice READ a-*,                                    READ,             a,   false
      +User:alice ALL a-1,                                     ALTER,            a-1, true
      +User:alice READ a-1 10.0.0.1,                           READ,             a-1, true
      +User:alice READ a-1 10.0.0.2,                           READ,             a-1, false
      +User:alice WRITE a-*; -User:alice WRITE a-1,            WRITE,            a-1, false
      +User:alice WRITE a-*; -User:alice WRITE a-1,            WRITE,            a-2, true
      +User:alice WRITE a-1; -User:* ALL *,                    WRITE,            a-1, false
      +User:alice WRITE a-1; -User:alice WRITE a-1 10.0.0.2,   WRITE,            a-1, true
      +User:alice WRITE a-1,                                   DESCRIBE,         a-1, true
      +User:alice DELETE a-1,                                  DESCRIBE,         a-1, true
      +User:alice ALTER a-1,                                   DESCRIBE,         a-1, true
      +User:alice CREATE a-1,                                  DESCRIBE,         a-1, false
      +User:alice ALTER_CONFIGS a-1,                           DESCRIBE_CONFIGS, a-1, true
      +User:alice ALTER_CONFIGS a-1,                           DESCRIBE,         a-1, false
      +User:alice WRITE a-1; -User:alice READ a-1,             DESCRIBE,         a-1, true
      +User:alice WRITE a-1; -User:alice DESCRIBE a-1,         DESCRIBE,         a-1, false
      +User:alice WRITE a-1; -User:alice DESCRIBE a-1,         WRITE,            a-1, true
      """)
  void decidesAsKafkaDoes(String acls, AclOperation operation, String topic, boolean allowed) {
    assertThat(authorizer(acls).decide(ALICE, operation, ResourceType.TOPIC, topic).allowed()).isEqualTo(allowed);
  }

  @ParameterizedTest
  @CsvSource({"::1, 0:0:0:0:0:0:0:1, true", "2001:DB8::7, 2001:db8:0:0:0:0:0:7, true",
      "::ffff:10.0.0.1, 10.0.0.1, true", "fe80::1, fe80:0:0:0:0:0:0:1%2, true", "::1, 127.0.0.1, false",
      "::2, 0:0:0:0:0:0:0:1, false", ":::, unknown, false", "999.1.1.1, 0:0:0:0:0:0:0:1, false"})
  void hostsAreComparedAsAddresses(String inAcl, String ofClient, boolean denied) {
    assertThat(authorizer("+User:eve READ *; -User:eve READ * " + inAcl)
        .decide(Caller.user("eve", ofClient), AclOperation.READ, ResourceType.TOPIC, "t").allowed())
        .isEqualTo(!denied);
  }

  @Test
  void nothingHoldsForAnotherTypeOfResource() {
    assertThat(
        authorizer("+User:alice ALL *").decide(ALICE, AclOperation.READ, ResourceType.GROUP, "a-1").allowed())
        .isFalse();
  }

  @Test
  void superUsersMayDoWhatIsDeniedToAll() {
    Authorizer denying = authorizer("-User:* ALL *");
    for (Caller caller : List.of(Caller.user("admin", "10.0.0.1"),
        new Caller("User:x", Set.of("Group:root"), "10.0.0.1"))) {
      assertThat(denying.decide(caller, AclOperation.WRITE, ResourceType.TOPIC, "a-1").allowed()).isTrue();
    }
    assertThat(denying.decide(ALICE, AclOperation.WRITE, ResourceType.TOPIC, "a-1"))
        .isEqualTo(new Authorizer.Decision(false, acl("-User:* ALL *")));
  }

  @Test
  void whatNoEntryIsAboutCanBeOpen() {
    Authorizer open = new Authorizer(List.of(acl("+User:bob READ a-1")), Set.of(), true);
    assertThat(open.decide(ALICE, AclOperation.READ, ResourceType.TOPIC, "a-2").allowed()).isTrue();
    assertThat(open.decide(ALICE, AclOperation.READ, ResourceType.TOPIC, "a-1").allowed()).isFalse();
  }
}
