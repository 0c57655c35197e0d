package io.ottla.broker.registry;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.registry.KeyVersionPin;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RaiseSchemaIdRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes versions, and reads and changes configs and modes, for one request. A null subject is the global scope. */
public final class RegistryAdmin {
  private final AuthorizedAdmin cluster;
  private final RegisteredSchemas schemas;
  private final RegistryAccess access;
  private final RequestContext context;

  RegistryAdmin(AuthorizedAdmin cluster, RegisteredSchemas schemas, RegistryAccess access, RequestContext context) {
    this.cluster = cluster;
    this.schemas = schemas;
    this.access = access;
    this.context = context;
  }

  /**
   * Returns the deleted version numbers.
   *
   * @param version a number, {@link SubjectQueries#LATEST}, or null for all versions
   */
  public List<Integer> delete(String subject, @Nullable Integer version, boolean permanent) {
    access.require(context, AclOperation.DELETE, subject);
    return cluster.administer(new DeleteSubjectRequest(subject, version, permanent)).versions();
  }

  /** Like {@link #delete}, but rejects a soft deletion that would change the bytes of a topic's keys. */
  public List<Integer> deleteKeepingKeys(String subject, int version) {
    access.require(context, AclOperation.DELETE, subject);
    KeyVersionPin.requireDeletionKeepsKeys(cluster.image(), subject, version);
    return delete(subject, version, false);
  }

  /** Returns a config, which always has the effective compatibility level. */
  public RegistryConfig config(@Nullable String subject, boolean defaultToGlobal) {
    if (subject != null) {
      access.requireSettingsReadable(context, subject);
    }
    return config(schemas.image(), subject, defaultToGlobal);
  }

  /** Sets the fields that the config has, and keeps the others. */
  public void mergeConfig(@Nullable String subject, RegistryConfig config) {
    requireAlterable(subject);
    if (!config.isEmpty()) {
      cluster.administer(new AlterRegistryConfigRequest(subject, config));
    }
  }

  /** Returns the deleted config. */
  public RegistryConfig deleteConfig(@Nullable String subject) {
    requireAlterable(subject);
    schemas.catchUp();
    RegistryConfig before = config(schemas.image(), subject, false);
    cluster.administer(new AlterRegistryConfigRequest(subject, null));
    return before;
  }

  public RegistryMode mode(@Nullable String subject, boolean defaultToGlobal) {
    if (subject != null) {
      access.requireSettingsReadable(context, subject);
    }
    return mode(schemas.image(), subject, defaultToGlobal);
  }

  public void setMode(@Nullable String subject, RegistryMode mode, boolean force) {
    requireAlterable(subject);
    cluster.administer(new AlterRegistryModeRequest(subject, mode, force));
  }

  /** Returns the deleted mode. */
  public RegistryMode deleteMode(@Nullable String subject) {
    requireAlterable(subject);
    schemas.catchUp();
    RegistryMode before = mode(schemas.image(), subject, false);
    cluster.administer(new AlterRegistryModeRequest(subject, null, false));
    return before;
  }

  public void raiseNextId(int nextId) {
    requireAlterable(null);
    cluster.administer(new RaiseSchemaIdRequest(nextId));
  }

  private void requireAlterable(@Nullable String subject) {
    if (subject == null) {
      cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    } else {
      access.require(context, AclOperation.ALTER_CONFIGS, subject);
    }
  }

  private static RegistryConfig config(RegistryImage image, @Nullable String subject, boolean defaultToGlobal) {
    RegistryConfig config = subject == null ? image.globalConfig()
        : image.subject(subject).map(Subject::config).orElse(RegistryConfig.UNSET);
    if (defaultToGlobal) {
      config = config.orElse(image.globalConfig());
    } else if (subject != null && config.isEmpty()) {
      throw ErrorCode.SUBJECT_CONFIG_NOT_FOUND
          .exception("Subject '" + subject + "' has no config of its own, so the global config applies.");
    }
    return new RegistryConfig(image.effectiveConfig(subject).compatibility(), config.normalize(), config.policy());
  }

  private static RegistryMode mode(RegistryImage image, @Nullable String subject, boolean defaultToGlobal) {
    if (subject == null || defaultToGlobal) {
      return image.effectiveMode(subject);
    }
    return image.subject(subject).flatMap(Subject::mode).orElseThrow(() -> ErrorCode.SUBJECT_MODE_NOT_FOUND
        .exception("Subject '" + subject + "' has no mode of its own, so the global mode applies."));
  }
}
