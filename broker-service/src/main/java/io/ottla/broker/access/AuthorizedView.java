package io.ottla.broker.access;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.time.Duration;

/** Shows clients the topics that they may know of. Looks at all topics each time. */
final class AuthorizedView implements BrokerView {
  private final BrokerView view;
  private final Access access;
  private final RequestContext context;

  /** Shows of {@code view} what {@code access} allows. */
  AuthorizedView(BrokerView view, Access access, RequestContext context) {
    this.view = view;
    this.access = access;
    this.context = context;
  }

  @Override
  public MetadataImage image() {
    MetadataImage image = view.image();
    return access.isLimited()
        ? image.showing(topic -> access.allows(context, AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
        : image;
  }

  @Override
  public int brokerId() {
    return view.brokerId();
  }

  @Override
  public long brokerEpoch() {
    return view.brokerEpoch();
  }

  @Override
  public String clusterId() {
    return view.clusterId();
  }

  @Override
  public boolean outdated() {
    return view.outdated();
  }

  @Override
  public boolean catchUp(Duration timeout) throws InterruptedException {
    return view.catchUp(timeout);
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) throws InterruptedException {
    return view.awaitIndex(index, timeout);
  }
}
