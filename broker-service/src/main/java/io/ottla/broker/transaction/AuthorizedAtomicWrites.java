package io.ottla.broker.transaction;

import io.ottla.broker.gateway.ClientGateways;
import io.ottla.broker.group.AuthorizedGroups;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;

/**
 * Applies ACLs and quotas to atomic writes. A write needs the permissions of the produce requests and of the offset
 * commit that it combines, and none on a transactional id. Thread-safe.
 */
public final class AuthorizedAtomicWrites {
  private final AtomicWriteGateway writes;
  private final ClientGateways gateways;
  private final Access access;

  public AuthorizedAtomicWrites(AtomicWriteGateway writes, ClientGateways gateways, Access access) {
    this.writes = writes;
    this.gateways = gateways;
    this.access = access;
  }

  /**
   * Applies the producer quota before the request body is read.
   *
   * @throws OttlaException THROTTLED
   */
  public void admit(RequestContext context) {
    context.usage().admit(Quotas.PRODUCE);
  }

  /** Checks all permissions before anything is written, and then calls {@link AtomicWriteGateway#write}. */
  public AtomicWriteResult write(RequestContext context, AtomicWriteCommand command, HeldMemory memory) {
    admit(context);
    context.usage().charge();
    List<String> topics = command.distinctTopics();
    topics.forEach(topic -> access.require(context, AclOperation.WRITE, ResourceType.TOPIC, topic));
    AtomicWriteCommand.Commit commit = command.commit();
    if (commit != null) {
      AuthorizedGroups.actions(new GroupCall.CommitForGroup(commit.group(), commit.offsets()))
          .forEach(one -> access.require(context, one.operation(), one.type(), one.name()));
    }
    GroupGateway groups = gateways.groups(context);
    try {
      return writes.write(command, context.caller(), groups, memory);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC || !gateways.autoCreateMissing(context, topics)) {
        throw e;
      }
      return writes.write(command, context.caller(), groups, memory);
    }
  }
}
