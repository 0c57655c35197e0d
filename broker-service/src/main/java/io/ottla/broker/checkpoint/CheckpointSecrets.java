package io.ottla.broker.checkpoint;

import io.ottla.common.security.SecurityImage;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.SecretBox;
import java.security.SecureRandom;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * The security metadata of a checkpoint. ACLs and quotas are plain text, so that a restore without the secret still
 * protects its topics. Users, API keys and SCRAM credentials are encrypted, or omitted if there is no secret.
 */
public final class CheckpointSecrets {
  private static final String ENCRYPTED = "encrypted_credentials";
  private static final List<String> PLAIN = List.of("newAcls", "quotas");

  private final List<NodeSecret> secrets;
  private final SecureRandom random = new SecureRandom();

  /** @param secrets the content of {@code remote.storage.secret.file}; the first encrypts, and all decrypt */
  public CheckpointSecrets(List<NodeSecret> secrets) {
    this.secrets = List.copyOf(secrets);
  }

  /** Adds the fields that are the same whenever the metadata and the secret are the same. */
  void addPlain(ObjectNode checkpoint, SecurityImage security) {
    if (!security.users().isEmpty() || !security.acls().isEmpty() || !security.quotas().isEmpty()) {
      checkpoint.set("security", json(security).retain(PLAIN));
    }
    if (!security.users().isEmpty()) {
      if (secrets.isEmpty()) {
        checkpoint.put("users_omitted", true);
      } else {
        checkpoint.put("credentials_hmac",
            Hmac.of(secrets.getFirst().key(), "checkpoint", Hmac.digest(credentials(security))));
      }
    }
  }

  void addEncrypted(ObjectNode checkpoint, SecurityImage security) {
    if (!security.users().isEmpty() && !secrets.isEmpty()) {
      checkpoint.putArray(ENCRYPTED)
          .add(SecretBox.encrypt(secrets.getFirst(), context(checkpoint), credentials(security), random));
    }
  }

  /**
   * Adds a copy of the credentials for each of the brokers' secrets, which already permit reading all credentials. The
   * restore command can then decrypt them without the storage secret, and other clients of the REST API cannot.
   */
  void encryptFor(ObjectNode checkpoint, List<NodeSecret> brokerSecrets) {
    String context = context(checkpoint);
    SecretBox.decrypt(secrets, context, checkpoint.path(ENCRYPTED).path(0).asString())
        .ifPresent(plaintext -> brokerSecrets.forEach(secret -> checkpoint.withArrayProperty(ENCRYPTED)
            .add(SecretBox.encrypt(secret, context, plaintext, random))));
  }

  static boolean hasCredentials(ObjectNode checkpoint) {
    return checkpoint.has(ENCRYPTED);
  }

  private static String context(ObjectNode checkpoint) {
    return checkpoint.path("cluster_id").asString();
  }

  private static byte[] credentials(SecurityImage security) {
    return WireJson.write(json(security).without(PLAIN));
  }

  private static ObjectNode json(SecurityImage security) {
    return WireJson.mapper().valueToTree(AlterSecurityRequest.recreating(security));
  }
}
