package io.ottla.broker.boot;

import io.ottla.broker.http.api.SessionCookies;
import io.ottla.broker.http.console.SearchController;
import io.ottla.broker.http.console.SessionController;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Sessions;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.InternalServer;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the web console's sessions. */
@Configuration(proxyBeanMethods = false)
@Import({SessionController.class, MonitorApiWiring.class, SearchController.class, StatsWiring.class})
class ConsoleWiring {
  @Bean
  SessionCookies sessionCookies(NodeConfig config, Authenticator authenticator, BrokerView view,
      ObjectProvider<InternalServer> internal) {
    InternalServer server = internal.getIfAvailable();
    return new SessionCookies(
        new Sessions(authenticator, config.security(), view::image,
            server == null ? List::of : server.credentials()::brokerSecrets, System::currentTimeMillis),
        config.console() && !config.security().mechanisms().isEmpty());
  }
}
