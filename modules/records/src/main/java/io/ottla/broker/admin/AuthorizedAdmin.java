package io.ottla.broker.admin;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Gives the admin operations of one request access to the cluster's metadata. Each change is authorized and written to
 * the audit log. Protocol adapters pass this object to the classes of {@code broker.admin}.
 */
public final class AuthorizedAdmin {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private final AdminGateway admin;
  private final BrokerView view;
  private final Access access;
  private final RequestContext context;

  public AuthorizedAdmin(AdminGateway admin, BrokerView view, Access access, RequestContext context) {
    this.admin = admin;
    this.view = view;
    this.access = access;
    this.context = context;
  }

  /** Authorizes a change and applies it through {@link AdminGateway#administer}. */
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    return administer(request, _ -> {});
  }

  /** @param check throws if the response reports a rejection, which the audit log must not list as a change */
  <R extends AdminResponse> R administer(AdminRequest<R> request, Consumer<R> check) {
    access.require(context, request);
    return AuditedChanges.run(context.caller(), request, () -> {
      R response = admin.administer(request);
      check.accept(response);
      return response;
    });
  }

  /** Authorizes a request that changes nothing, and sends it to the controller. The audit log lists only a denial. */
  <R extends AdminResponse> R query(AdminRequest<R> request) {
    access.require(context, request);
    return admin.administer(request);
  }

  /** Authorizes a change without applying it. */
  void require(AdminRequest<?> request) {
    access.require(context, request);
  }

  public boolean enforcesAcls() {
    return access.enforcesAcls();
  }

  public Caller caller() {
    return context.caller();
  }

  public int brokerId() {
    return view.brokerId();
  }

  public String clusterId() {
    return view.clusterId();
  }

  public boolean allowsOnCluster(AclOperation operation) {
    return access.allows(context, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
  }

  public void requireOnCluster(AclOperation operation) {
    access.requireOnCluster(context, operation);
  }

  public void requireOnTopic(AclOperation operation, String topic) {
    access.require(context, operation, ResourceType.TOPIC, topic);
  }

  public void requireOnGroup(AclOperation operation, String group) {
    access.require(context, operation, ResourceType.GROUP, group);
  }

  public boolean allowsOnGroup(AclOperation operation, String group) {
    return access.allows(context, operation, ResourceType.GROUP, group);
  }

  public boolean allows(AclOperation operation, String topic) {
    return access.allows(context, operation, ResourceType.TOPIC, topic);
  }

  /** Returns a topic. A caller without DESCRIBE gets the same error whether the topic exists or not. */
  public TopicImage topic(String name) {
    requireOnTopic(AclOperation.DESCRIBE, name);
    return image().topic(name).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."));
  }

  /** Returns a topic by id. The error for a caller without DESCRIBE does not contain the topic's name. */
  public TopicImage topic(UUID id) {
    TopicImage topic =
        image().topic(id).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC_ID.exception("No topic has the id " + id + "."));
    try {
      requireOnTopic(AclOperation.DESCRIBE, topic.name());
    } catch (OttlaException e) {
      throw e.code() == ErrorCode.NOT_AUTHORIZED
          ? e.code().exception("Not authorized: this needs DESCRIBE on the topic with id " + id + ".")
          : e;
    }
    return topic;
  }

  /** Returns the metadata with only the topics that the caller may describe. */
  public MetadataImage visibleImage() {
    return access.enforcesAcls() ? image().withVisibleTopics(topic -> allows(AclOperation.DESCRIBE, topic)) : image();
  }

  /** Returns the unfiltered metadata. An operation must authorize its caller before it reveals any of this metadata. */
  public MetadataImage image() {
    return view.image();
  }

  /**
   * Waits briefly for the latest committed metadata, and returns whether it arrived; see {@link BrokerView#catchUp}.
   */
  public boolean catchUp() {
    try {
      return view.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits for the latest committed metadata, or throws CONTROLLER_NOT_AVAILABLE. */
  public void requireLatest() {
    if (!catchUp()) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("Cannot fetch the current metadata because no controller responds. Retry the request.");
    }
  }

  /**
   * Checks that the metadata is recent enough to serve requests, and waits briefly if it is not. The metadata of a
   * broker that is starting or was paused may lack topics and ACLs that exist.
   */
  public void requireCurrent() {
    if (!isCurrent() && !(catchUp() && isCurrent())) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("This broker is starting, or its metadata may be out of date. Retry the request.");
    }
  }

  private boolean isCurrent() {
    long registration = view.brokerEpoch();
    return registration >= 0 && image().index() >= registration && !view.outdated();
  }
}
