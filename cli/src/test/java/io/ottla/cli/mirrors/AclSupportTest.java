package io.ottla.cli.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class AclSupportTest {
  private static ObjectNode acl(String changes) {
    ObjectNode acl = Json.object().put("resource_type", "TOPIC").put("resource_name", "orders")
        .put("pattern_type", "LITERAL").put("principal", "User:alice").put("host", "*").put("operation", "ALL")
        .put("permission", "ALLOW");
    for (String change : changes.split("&")) {
      acl.put(change.substring(0, change.indexOf('=')), change.substring(change.indexOf('=') + 1));
    }
    return acl;
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      resource_name=*
      pattern_type=PREFIXED&operation=DESCRIBE_CONFIGS&permission=DENY
      resource_type=GROUP&resource_name=any name&operation=READ
      resource_type=CLUSTER&resource_name=kafka-cluster&operation=IDEMPOTENT_WRITE
      resource_type=TRANSACTIONAL_ID&operation=WRITE
      resource_type=USER&resource_name=*
      principal=User:*
      principal=Group:admins
      principal=User:CN=*.example.com,O=Shop
      host=192.0.2.7
      host=2001:db8:0:0:0:0:0:7
      """)
  void anAclThatTheServerAcceptsIsSupported(String changes) {
    assertThat(AclSupport.problem(acl(changes))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      resource_type=DELEGATION_TOKEN              | resource type
      resource_type=UNKNOWN                       | resource type
      resource_type=USER&operation=CREATE_TOKENS  | operation
      operation=TWO_PHASE_COMMIT                  | operation
      resource_type=GROUP&operation=WRITE         | operation
      pattern_type=UNKNOWN                        | pattern type
      permission=UNKNOWN                          | permission
      resource_name=shop*                         | name
      resource_name=*&pattern_type=PREFIXED       | name
      resource_name=a,b                           | name
      resource_type=CLUSTER                       | name
      principal=Role:admin                        | neither User:NAME
      principal=Group:*                           | wildcard
      principal=User:                             | principal's name
      principal=User:User:alice                   | principal's name
      principal=User:a,User:b                     | principal's name
      principal=User:CN=a, O=Shop                 | principal's name
      host=example.com                            | host
      host=192.0.2.0/24                           | host
      host=192.0.2.300                            | host
      host=0.0.0.0                                | host
      """)
  void anAclThatTheServerRejectsHasAReason(String changes, String reason) {
    assertThat(AclSupport.problem(acl(changes)).orElseThrow()).contains(reason);
  }
}
