package io.ottla.broker.gateway;

import static io.ottla.common.security.AclOperation.READ;

import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.group.AuthorizedGroups;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.records.AuthorizedRecords;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.tail.TailAccess;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Applies ACLs, the consumer quota and the connection limits to one live tail. */
final class AuthorizedTail implements TailAccess {
  private final GatewayFactory gateways;
  private final Access access;
  private final RequestContext context;
  private final TailLimits limits;
  private final List<String> topics;
  private final @Nullable String group;
  private final RecordGateway unchecked;
  private final RecordGateway records;

  /** Admits the tail, or throws without holding anything. */
  AuthorizedTail(GatewayFactory gateways, Access access, RequestContext context, TailLimits limits, List<String> topics,
      @Nullable String group) {
    this.gateways = gateways;
    this.access = access;
    this.context = context;
    this.limits = limits;
    this.topics = topics;
    this.group = group;
    this.unchecked = gateways.records(List.of(context.caller()));
    this.records = new AuthorizedRecords(unchecked, access, context, _ -> false);
    check();
    context.usage().admit(Quotas.CONSUME);
    limits.acquire(context.caller());
  }

  @Override
  public RecordGateway records() {
    return records;
  }

  @Override
  public GroupGateway groups() {
    // No newer request of the client can race with the tail's own commits, so they also apply after it disconnects.
    return new AuthorizedGroups(gateways.groups(List.of(context.caller()), () -> true), access, context);
  }

  @Override
  public void check() {
    if (group != null) {
      access.require(context, READ, ResourceType.GROUP, group);
    }
    topics.forEach(topic -> access.require(context, READ, ResourceType.TOPIC, topic));
  }

  @Override
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs) {
    return unchecked.awaitRecords(command, maxWaitMs);
  }

  @Override
  public long charge() {
    context.usage().charge(); // returns the wait for the debt before this charge
    return context.usage().charge();
  }

  @Override
  public long burstBytes() {
    return context.usage().burstBytes(Quotas.CONSUME);
  }

  @Override
  public void leave(String ownGroup, String member) {
    gateways.groups(List.of(), () -> true).call(new GroupCall.DeleteMember(ownGroup, member));
  }

  @Override
  public void close() {
    limits.release(context.caller());
    context.usage().close();
  }
}
