package io.ottla.broker.security;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.time.Duration;

/**
 * Gives the admin operations of one request access to the cluster's metadata. Each change is authorized and written to
 * the audit log. Protocol adapters pass this object to the classes of {@code broker.admin}.
 */
public final class AuthorizedAdmin {
  private final AdminGateway admin;
  private final BrokerView view;
  private final Access access;
  private final RequestContext context;

  AuthorizedAdmin(AdminGateway admin, BrokerView view, Access access, RequestContext context) {
    this.admin = admin;
    this.view = view;
    this.access = access;
    this.context = context;
  }

  /** Authorizes a change and applies it through {@link AdminGateway#administer}. */
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    access.require(context, request);
    return AuditedChanges.run(context.caller(), request, () -> admin.administer(request));
  }

  public Caller caller() {
    return context.caller();
  }

  public void requireOnCluster(AclOperation operation) {
    access.requireOnCluster(context, operation);
  }

  public void requireOnTopic(AclOperation operation, String topic) {
    access.require(context, operation, ResourceType.TOPIC, topic);
  }

  public boolean allows(AclOperation operation, String topic) {
    return access.allows(context, operation, ResourceType.TOPIC, topic);
  }

  /** Returns a topic. A caller without DESCRIBE gets the same error whether the topic exists or not. */
  public TopicImage topic(String name) {
    requireOnTopic(AclOperation.DESCRIBE, name);
    return image().topic(name).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."));
  }

  /** Returns the metadata with only the topics that the caller may describe. */
  public MetadataImage visibleImage() {
    return access.enforcesAcls() ? image().withVisibleTopics(topic -> allows(AclOperation.DESCRIBE, topic)) : image();
  }

  /** Returns the unfiltered metadata. An operation must authorize its caller before it reveals any of this metadata. */
  public MetadataImage image() {
    return view.image();
  }

  /** Waits for the latest committed metadata; see {@link BrokerView#catchUp}. */
  public boolean catchUp(Duration timeout) throws InterruptedException {
    return view.catchUp(timeout);
  }
}
