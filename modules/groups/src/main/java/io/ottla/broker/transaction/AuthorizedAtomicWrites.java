package io.ottla.broker.transaction;

import io.ottla.broker.admin.AdminFacade;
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
 * commit that it combines, and none on a transactional id.
 */
public final class AuthorizedAtomicWrites {
  private final AtomicWriteGateway writes;
  private final AdminFacade admin;
  private final GroupGateway groups;
  private final Access access;
  private final RequestContext context;

  /** @param groups the authorized group operations of the same request */
  AuthorizedAtomicWrites(AtomicWriteGateway writes, AdminFacade admin, GroupGateway groups, Access access,
      RequestContext context) {
    this.writes = writes;
    this.admin = admin;
    this.groups = groups;
    this.access = access;
    this.context = context;
  }

  /**
   * Applies the producer quota before the request body is read.
   *
   * @throws OttlaException THROTTLED
   */
  public void admit() {
    context.usage().admit(Quotas.PRODUCE);
  }

  /** Checks all permissions before anything is written, and then calls {@link AtomicWriteGateway#write}. */
  public AtomicWriteResult write(AtomicWriteCommand command, HeldMemory memory) {
    admit();
    context.usage().charge();
    List<String> topics = command.distinctTopics();
    topics.forEach(topic -> access.require(context, AclOperation.WRITE, ResourceType.TOPIC, topic));
    AtomicWriteCommand.Commit commit = command.commit();
    if (commit != null) {
      access.requireAll(context,
          AuthorizedGroups.actions(new GroupCall.CommitForGroup(commit.group(), commit.offsets())));
    }
    try {
      return writes.write(command, context.caller(), groups, memory);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC || !admin.autoCreateMissing(context, topics)) {
        throw e;
      }
      return writes.write(command, context.caller(), groups, memory);
    }
  }
}
