package io.ottla.broker.admin;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.RequestContext;
import java.util.List;

/**
 * The entry point of administration. Each feature has such a facade: a protocol adapter authenticates a client, gets a
 * {@link RequestContext} from {@link Admission}, and passes it to the facade, which returns operations that enforce
 * ACLs and quotas for that context. Thread-safe.
 */
public final class AdminFacade {
  private final AdminGatewayFactory gateways;
  private final BrokerView view;
  private final Access access;
  private final AutoTopicCreation autoTopicCreation = new AutoTopicCreation();

  public AdminFacade(AdminGatewayFactory gateways, BrokerView view, Access access) {
    this.gateways = gateways;
    this.view = view;
    this.access = access;
  }

  public AuthorizedAdmin forClient(RequestContext context) {
    return new AuthorizedAdmin(gateways.admin(List.of(context.caller())), view, access, context);
  }

  /** The operations of a request with many items, and the batch that collects their changes. */
  public record Bulk(AuthorizedAdmin cluster, AdminBatch batch) {}

  /** Like {@link #forClient}, but a change is visible on all brokers only after {@link AdminBatch#awaitApplied}. */
  public Bulk forBulkRequest(RequestContext context, AdminBatch.Gate gate) {
    AdminBatch batch = new AdminBatch(gateways.admin(List.of(context.caller())), view, gate);
    return new Bulk(new AuthorizedAdmin(batch::administer, view, access, context), batch);
  }

  /** Creates an unknown topic, or returns false if the topic is not created on first use. */
  public boolean autoCreate(RequestContext context, String topic) {
    boolean applies = autoTopicCreation.appliesTo(view.image(), topic);
    if (applies) {
      autoTopicCreation.create(forClient(context), topic);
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
}
