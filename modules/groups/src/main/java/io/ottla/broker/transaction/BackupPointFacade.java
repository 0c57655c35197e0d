package io.ottla.broker.transaction;

import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.DESCRIBE_CONFIGS;

import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.ResourceType;

/** The entry point of {@link BackupPoint}s, with ACLs. Thread-safe. */
public final class BackupPointFacade {
  private final BackupPointGateway gateway;
  private final Access access;

  public BackupPointFacade(BackupPointGateway gateway, Access access) {
    this.gateway = gateway;
    this.access = access;
  }

  /**
   * Returns a point with the topics and groups that the caller may describe. It requires the permission on the cluster
   * that every backup needs for the cluster's settings.
   */
  public BackupPoint take(RequestContext context, HeldMemory memory) {
    access.requireOnCluster(context, DESCRIBE_CONFIGS);
    return gateway.take(topic -> access.allows(context, DESCRIBE, ResourceType.TOPIC, topic),
        group -> access.allows(context, DESCRIBE, ResourceType.GROUP, group), memory);
  }
}
