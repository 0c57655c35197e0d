package io.ottla.broker.boot;

import io.ottla.broker.admin.monitor.ChangeLog;
import io.ottla.broker.admin.monitor.MetadataBrowser;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.broker.admin.monitor.QuorumMonitor;
import io.ottla.broker.admin.monitor.TermHistory;
import io.ottla.broker.http.console.EventsController;
import io.ottla.broker.http.console.MonitorController;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the console's views of the cluster. Requires a {@link NodeQueries} bean. */
@Configuration(proxyBeanMethods = false)
@Import({MonitorController.class, EventsController.class, MetadataBrowser.class})
class MonitorApiWiring {
  @Bean
  ChangeLog changeLog() {
    return new ChangeLog(System::currentTimeMillis);
  }

  @Bean
  TermHistory termHistory() {
    return new TermHistory(System::currentTimeMillis);
  }

  @Bean
  QuorumMonitor quorumMonitor(NodeQueries nodes, NodeConfig config, BrokerView view, TermHistory history,
      MonotonicClock clock) {
    return new QuorumMonitor(nodes,
        config.bootstrapServers().stream().map(one -> new NodeQueries.Address(one.host(), one.port())).toList(),
        view::clusterId, history, clock);
  }
}
