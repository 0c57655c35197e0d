package io.ottla.broker.gateway;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.AutoTopicCreation;
import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.group.AuthorizedGroups;
import io.ottla.broker.group.AuthorizedKafkaGroups;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.LocalCoordinators;
import io.ottla.broker.records.AuthorizedPartitions;
import io.ottla.broker.records.AuthorizedRecords;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.tail.TailAccess;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.AuthorizedKafkaTransactions;
import io.ottla.broker.transaction.AuthorizedTransactions;
import io.ottla.common.security.Caller;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the application layer. A protocol adapter authenticates a client, gets a {@link RequestContext}
 * from {@link Admission}, and calls the gateways of this class, which enforce ACLs and quotas for that context.
 * Thread-safe.
 */
public final class ClientGateways {
  private final Access access;
  private final BrokerView view;
  private final GatewayFactory gateways;
  private final AutoTopicCreation autoTopicCreation = new AutoTopicCreation();

  public ClientGateways(Access access, BrokerView view, GatewayFactory gateways) {
    this.access = access;
    this.view = view;
    this.gateways = gateways;
  }

  public RecordGateway records(RequestContext context) {
    return new AuthorizedRecords(gateways.records(List.of(context.caller())), access, context,
        topic -> autoCreate(context, topic));
  }

  private boolean autoCreate(RequestContext context, String topic) {
    boolean applies = autoTopicCreation.appliesTo(view.image(), topic);
    if (applies) {
      autoTopicCreation.create(admin(context), topic);
    }
    return applies;
  }

  /** Creates the missing topics, and returns false if none is missing or one is not created on first use. */
  public boolean autoCreateMissing(RequestContext context, List<String> topics) {
    List<String> missing = topics.stream().filter(topic -> view.image().topic(topic).isEmpty()).toList();
    return !missing.isEmpty() && missing.stream().allMatch(topic -> autoCreate(context, topic));
  }

  public AutoTopicCreation autoTopicCreation() {
    return autoTopicCreation;
  }

  /** Returns the operations on the partitions that this broker leads, for clients that find the leaders themselves. */
  public AuthorizedPartitions partitions(RequestContext context) {
    return new AuthorizedPartitions(gateways, access, context);
  }

  public GroupGateway groups(RequestContext context) {
    return new AuthorizedGroups(gateways.groups(List.of(context.caller()), () -> !context.transport().isClientGone()),
        access, context);
  }

  /**
   * Admits a live tail, which outlives its request. The caller must close the result.
   *
   * @param transport the tail's connection, which must not reference the request
   * @param group the consumer group, or null for the tail of a partition or a topic
   */
  public TailAccess tail(RequestContext request, ClientTransport transport, TailLimits limits, List<String> topics,
      @Nullable String group) {
    return new AuthorizedTail(gateways, access,
        request.detached(transport),
        limits, topics, group);
  }

  public AuthorizedKafkaGroups kafkaGroups(RequestContext context) {
    List<Caller> callers = List.of(context.caller());
    return new AuthorizedKafkaGroups(new LocalCoordinators(view,
        gateways.groups(callers, () -> true), gateways.admin(callers), context.transport()::isClientGone), access,
        context);
  }

  public AuthorizedTransactions transactions(RequestContext context) {
    return new AuthorizedTransactions(gateways.transactions(), view, access, context);
  }

  public AuthorizedKafkaTransactions kafkaTransactions(RequestContext context) {
    return new AuthorizedKafkaTransactions(gateways.transactions(), view, access, context);
  }

  public AuthorizedAdmin admin(RequestContext context) {
    return new AuthorizedAdmin(gateways.admin(List.of(context.caller())), view, access, context);
  }
}
