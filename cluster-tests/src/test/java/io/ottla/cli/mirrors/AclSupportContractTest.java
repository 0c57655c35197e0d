package io.ottla.cli.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.Json;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.controller.control.AclRules;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The CLI cannot depend on the server, so it has its own rules for the ACLs that it imports. Both must agree. */
class AclSupportContractTest {
  private static final int SAMPLES = 20_000;

  private final Random random = new Random(1);

  @Test
  void theyAgreeOnEveryOperationOfEveryResource() {
    for (ResourceType type : ResourceType.values()) {
      for (PatternType pattern : PatternType.values()) {
        for (AclOperation operation : AclOperation.values()) {
          for (Permission permission : Permission.values()) {
            for (String name : List.of("orders", "*", "a*", "a b", "", Acl.CLUSTER_NAME, "a\n", "a".repeat(249),
                "a".repeat(255), "a".repeat(256))) {
              assertAgreement(new Acl(type, name, pattern, "User:a", "*", operation, permission));
            }
          }
        }
      }
    }
  }

  @Test
  void theyAgreeOnPrincipals() {
    for (int i = 0; i < SAMPLES; i++) {
      String principal = text(1, "User:", "User:", "Group:", "user:", "") + text(random.nextInt(5), "a", "CN", "O", "=",
          ",", ";", " ", "*", "@", "\\", "User:", "Group:", "\uFEFF", "\t", "é", "x".repeat(127));
      assertAgreement(topicAcl(principal, "*"));
    }
  }

  @Test
  void theyAgreeOnHosts() {
    for (int i = 0; i < SAMPLES; i++) {
      assertAgreement(
          topicAcl("User:a", text(random.nextInt(7), "0", "1", "1.", "0.0.", "01", "256", ":", "::", "ffff:",
              "A", "192.0.2.7", "0.0.0.0", "*", "%1", "/8")));
    }
  }

  private String text(int count, String... parts) {
    return random.ints(count, 0, parts.length).mapToObj(index -> parts[index]).collect(Collectors.joining());
  }

  private static Acl topicAcl(String principal, String host) {
    return new Acl(ResourceType.TOPIC, "orders", PatternType.LITERAL, principal, host, AclOperation.READ,
        Permission.ALLOW);
  }

  private static void assertAgreement(Acl acl) {
    assertThat(AclSupport.problem(Json.object().put("resource_type", acl.type().name()).put("resource_name", acl.name())
        .put("pattern_type", acl.pattern().name()).put("principal", acl.principal()).put("host", acl.host())
        .put("operation", acl.operation().name()).put("permission", acl.permission().name())).isEmpty())
        .as("whether the CLI imports %s", acl).isEqualTo(AclRules.accepts(acl));
  }
}
