package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

class SecurityWarningsTest {
  private static ClientSecurity settings(String mechanisms) {
    return NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
        "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none", "authentication.mechanisms", mechanisms))
        .security();
  }

  @Test
  void aClusterWhereNoClientCanAuthenticateNamesTheRemedy() {
    assertThat(SecurityWarnings.of(settings("basic"), SecurityImage.EMPTY)).singleElement().asString()
        .contains("event=no_users", "ottla users reset", "bootstrap.admin.password.file");
    assertThat(SecurityWarnings.of(settings("basic,mtls"), SecurityImage.EMPTY)).isEmpty();
  }

  @Test
  void storedAclsAndQuotasThatHaveNoEffectAreReported() {
    SecurityImage stored = new SecurityImage(1, TreePMap.singleton("admin", new User("admin", "v", true)),
        TreePMap.empty(),
        TreePSet.singleton(new Acl(ResourceType.TOPIC, "pay-*", PatternType.LITERAL, "User:eve", Acl.ANY,
            AclOperation.READ, Permission.DENY)),
        TreePMap.singleton(new QuotaEntity("User:qa", null, null), TreePMap.singleton("request_rate", 1.0)));
    assertThat(SecurityWarnings.of(settings("basic"), stored)).satisfiesExactly(
        acl -> assertThat(acl).contains("event=acl_ineffective", "User:eve", "'pay-' with pattern type PREFIXED"),
        quota -> assertThat(quota).contains("event=quota_ineffective", "the name is 'qa'"));
  }
}
