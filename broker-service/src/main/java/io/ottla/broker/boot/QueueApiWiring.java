package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.http.api.queue.CheckpointsController;
import io.ottla.broker.http.api.queue.MessagesController;
import io.ottla.broker.http.api.queue.QueueRecordsController;
import io.ottla.broker.http.api.queue.QueuesController;
import io.ottla.broker.http.api.queue.SubscriptionsController;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.queue.QueueFacade;
import io.ottla.broker.queue.QueueOwners;
import io.ottla.broker.queue.webhook.DestinationRules;
import io.ottla.broker.queue.webhook.Destinations;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.time.MonotonicClock;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the REST API of queues and subscriptions. Requires a {@link QueueFacade} bean. */
@Configuration(proxyBeanMethods = false)
@Import({QueuesController.class, MessagesController.class, SubscriptionsController.class, CheckpointsController.class,
    QueueRecordsController.class})
class QueueApiWiring {
  @Bean
  Destinations webhookDestinations(NodeConfig config, BrokerView view) {
    return new Destinations(new DestinationRules(config.webhooks().allowed()), () -> ownListeners(config, view.image()),
        InetAddress::getAllByName);
  }

  /** Returns the known listeners of all nodes. Other nodes are assumed to use this node's management port. */
  private static List<HostAndPort> ownListeners(NodeConfig config, MetadataImage image) {
    Stream<HostAndPort> configured = Stream.of(config.listeners(), config.bootstrapServers()).flatMap(List::stream)
        .map(listener -> new HostAndPort(listener.host(), listener.port()));
    Stream<HostAndPort> registered = image.brokers().values().stream().flatMap(broker -> broker.endpoints().stream())
        .map(endpoint -> new HostAndPort(endpoint.host(), endpoint.port()));
    return Stream.concat(configured, registered)
        .flatMap(listener -> Stream.of(listener, new HostAndPort(listener.host(), config.managementPort()))).distinct()
        .toList();
  }

  @Bean
  QueueOwners queueOwners(NodeConfig config) {
    return new QueueOwners(config.security());
  }

  @Bean
  QueueAdmin.Shared queueAdministration(Destinations destinations, BrokerView view, GroupGatewayFactory groups,
      QueueOwners owners) {
    return new QueueAdmin.Shared(destinations, name -> isGroup(groups.forBroker(), name),
        view::recordTimeMs, MonotonicClock.system(), new SecureRandomSource(), owners);
  }

  @Bean
  QueueAdmins queueAdmins(QueueFacade queues, AdminFacade admin, RecordFacade records, QueueAdmin.Shared shared) {
    return new QueueAdmins(queues, admin, records, shared);
  }

  private static boolean isGroup(GroupGateway groups, String name) {
    try {
      groups.call(new GroupCall.DescribeGroup(name));
      return true;
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.GROUP_ID_NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }
}
