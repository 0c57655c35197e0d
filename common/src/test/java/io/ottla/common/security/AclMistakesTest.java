package io.ottla.common.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclMistakesTest {
  private static Acl acl(ResourceType type, String name, PatternType pattern, String principal, String host) {
    return new Acl(type, name, pattern, principal, host, AclOperation.READ, Permission.DENY);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      TOPIC | pay-*   | LITERAL  | User:eve            | *          | use 'pay-' with pattern type PREFIXED
      GROUP | pay-*   | PREFIXED | User:eve            | *          | use 'pay-' with pattern type PREFIXED
      TOPIC | *       | PREFIXED | User:eve            | *          | use '*' with pattern type LITERAL
      TOPIC | *-eu    | LITERAL  | User:eve            | *          | one name, one prefix
      TOPIC | a,b     | LITERAL  | User:eve            | *          | one ACL for each topic
      TOPIC | " a"    | PREFIXED | User:eve            | *          | matches no topic
      TOPIC | t       | LITERAL  | User:eve,User:amy   | *          | create one ACL for each
      TOPIC | t       | LITERAL  | User:eve; Group:ops | *          | create one ACL for each
      TOPIC | t       | LITERAL  | User: eve           | *          | white space
      TOPIC | t       | LITERAL  | User:User:eve       | *          | the name is 'eve'
      TOPIC | t       | LITERAL  | User:svc-*          | *          | compared literally
      TOPIC | t       | LITERAL  | Group:*             | *          | use User:*
      TOPIC | t       | LITERAL  | User:CN=a, O=b c    | *          | the name is 'CN=a,O=b c'
      TOPIC | t       | LITERAL  | User:CN = a, O = b  | *          | the name is 'CN=a,O=b'
      TOPIC | t       | LITERAL  | User:eve            | 999.1.1.1  | Host '999.1.1.1'
      TOPIC | t       | LITERAL  | User:eve            | 010.0.0.1  | Host '010.0.0.1'
      TOPIC | t       | LITERAL  | User:eve            | 192.168.1  | Host '192.168.1'
      TOPIC | t       | LITERAL  | User:eve            | 10.0.0.0/8 | ranges are not supported
      TOPIC | t       | LITERAL  | User:eve            | 10.0.0.1:80 | Host '10.0.0.1:80'
      TOPIC | t       | LITERAL  | User:eve            | localhost  | Host names
      TOPIC | t       | LITERAL  | User:eve            | 1::2::3    | Host '1::2::3'
      TOPIC | t       | LITERAL  | User:eve            | 0.0.0.0    | '*' for all
      TOPIC | t       | LITERAL  | User:eve            | ::         | '*' for all
      """)
  void aMistakeIsNamedWithItsCorrection(ResourceType type, String name, PatternType pattern, String principal,
      String host, String advice) {
    assertThat(AclMistakes.of(acl(type, name, pattern, principal, host))).get().asString().contains(advice);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      TOPIC | *       | LITERAL  | User:*                               | *
      TOPIC | pay-    | PREFIXED | User:CN=Doe\\, J=1,OU=Sales EU,O=x    | ::1
      GROUP | a b,c/d | LITERAL  | Group:Sales, EMEA                    | 192.0.2.7
      TOPIC | t       | LITERAL  | User:system:serviceaccount:shop:cart | 2001:DB8::7
      TOPIC | t       | LITERAL  | User:*.example.com                   | ::ffff:192.0.2.7
      """)
  void unusualEntriesThatCanMatchAreAccepted(ResourceType type, String name, PatternType pattern, String principal,
      String host) {
    assertThat(AclMistakes.of(acl(type, name, pattern, principal, host))).isEmpty();
  }
}
