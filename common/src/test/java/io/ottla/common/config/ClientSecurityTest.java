package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientSecurityTest {
  private static ClientSecurity with(String name, String value) {
    return NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
        "127.0.0.1:1", name, value)).security();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      User:admin,User:ops  | separate them with ';'
      User:admin Group:ops | separate them with ';'
      admin                | neither User:name nor Group:name
      User:*               | compared literally
      """)
  void aSuperUserThatMatchesNoClientIsRejected(String superUsers, String advice) {
    assertThatThrownBy(() -> with("super.users", superUsers)).isInstanceOf(ConfigException.class)
        .hasMessageContaining(advice);
  }

  @Test
  void aSuperUserMayBeADistinguishedName() {
    assertThat(with("super.users", "User:CN=a,O=b; Group:ops").superPrincipals())
        .containsExactlyInAnyOrder("User:CN=a,O=b", "Group:ops");
  }
}
