package io.ottla.broker.queue;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import java.util.HashMap;
import java.util.Map;

/** The security settings of the brokers in tests of queues. */
public final class OwnerFixtures {
  /** Authentication and ACLs, with the super users {@code User:admin} and {@code Group:admins}. */
  public static final ClientSecurity SECURED = security(
      Map.of("authentication.mechanisms", "basic", "authorizer", "acl", "super.users", "User:admin;Group:admins"));

  private OwnerFixtures() {
  }

  static ClientSecurity security(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listener.security.protocol.map", "CLIENT:PLAINTEXT"));
    all.putAll(settings);
    return NodeSettings.read(all).security();
  }
}
