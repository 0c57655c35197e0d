package io.ottla.broker.records.tail;

import static io.ottla.common.security.AclOperation.READ;

import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.AuthorizedRecords;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Applies ACLs, the consumer quota and the connection limits to one live tail, which outlives its request. */
public final class AuthorizedTail {
  private final Access access;
  private final RequestContext context;
  private final TailLimits limits;
  private final List<String> topics;
  private final @Nullable String group;
  private final RecordGateway unchecked;
  private final RecordGateway records;

  /** Admits the tail, or throws without holding anything. */
  AuthorizedTail(RecordGatewayFactory gateways, Access access, RequestContext context, TailLimits limits,
      List<String> topics, @Nullable String group) {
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

  public RecordGateway records() {
    return records;
  }

  /** Returns the context with which another feature authorizes its operations for this tail. */
  public RequestContext context() {
    return context;
  }

  /**
   * Checks that the client may still read the tail's topics and group. Thread-safe; does not block.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED or NOT_AUTHORIZED
   */
  public void check() {
    if (group != null) {
      access.require(context, READ, ResourceType.GROUP, group);
    }
    topics.forEach(topic -> access.require(context, READ, ResourceType.TOPIC, topic));
  }

  /** Like {@link RecordGateway#awaitRecords}, but not shortened for access checks, which {@link Tails} runs. */
  public CompletableFuture<Object> awaitRecords(TopicReadCommand command, ReplicaChoice replica, long maxWaitMs) {
    return unchecked.readingFrom(replica).awaitRecords(command, maxWaitMs);
  }

  /** Charges the bytes written since the last call to the user's quota, and returns the milliseconds to pause. */
  public long charge() {
    context.usage().charge(); // returns the wait for the debt before this charge
    return context.usage().charge();
  }

  /** Returns how many bytes the tail may write between two calls of {@link #charge}. */
  public long burstBytes() {
    return context.usage().burstBytes(Quotas.CONSUME);
  }

  /** Releases the tail's share of the connection limits. */
  public void close() {
    limits.release(context.caller());
    context.usage().close();
  }
}
