package io.ottla.broker.registry;

import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.registry.RegistryChange;
import io.ottla.common.registry.RegistryRules;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The controller's rules, and a broker whose image follows only when it catches up or sends a change. */
final class LaggingCluster implements BrokerView, AdminGateway {
  private MetadataImage committed = MetadataDelta.of(MetadataImage.EMPTY, 1, 1,
      List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4))).image();
  private MetadataImage applied = committed;
  boolean reachable = true;
  Runnable onRequest = () -> {};

  RegistryFacade facade(RegisteredSchemas schemas, MeterRegistry meters) {
    NodeConfig config = NodeSettings.read(
        Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers", "127.0.0.1:1"));
    Access access = new Access(config.security(), () -> image().security(), meters);
    return new RegistryFacade(new AdminFacade(_ -> this, this, access), schemas,
        new RegistryAccess(access, this));
  }

  static RequestContext anonymous() {
    return new RequestContext(new Authentication(Caller.anonymous("127.0.0.1"), true, () -> true), "CLIENT",
        mock(ClientTransport.class), mock(RequestUsage.class));
  }

  void change(MetadataRecord record) {
    committed = MetadataDelta.of(committed, committed.index() + 1, 1, List.of(record)).image();
    applied = committed;
  }

  <R extends AdminResponse> R commit(RegistryRequest<R> request) {
    RegistryChange<R> change = RegistryRules.decide(committed, request);
    committed = MetadataDelta.of(committed, committed.index() + 1, 1, change.records()).image();
    return change.response();
  }

  /** Registers a text through another broker, exactly as it is. */
  void registerElsewhere(String subject, String text) {
    commit(new RegisterSchemaRequest(subject, Submission.of(SchemaType.AVRO, text).content(),
        committed.registry().revisions(subject, List.of())));
  }

  @Override
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    onRequest.run();
    R response = commit((RegistryRequest<R>) request);
    applied = committed;
    return response;
  }

  @Override
  public boolean catchUp(Duration timeout) {
    applied = reachable ? committed : applied;
    return reachable;
  }

  @Override
  public MetadataImage image() {
    return applied;
  }

  @Override
  public boolean awaitIndex(long index, Duration timeout) {
    return index <= applied.index();
  }

  @Override
  public int brokerId() {
    return 1;
  }

  @Override
  public long brokerEpoch() {
    return 1;
  }

  @Override
  public String clusterId() {
    return "c1";
  }
}
