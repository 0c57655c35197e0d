package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.http.api.AllowedHostsFilter;
import io.ottla.broker.http.api.ClientAddressFilter;
import io.ottla.broker.http.api.RejectionMetricsFilter;
import io.ottla.broker.metrics.RequestTimers;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import jakarta.servlet.Filter;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/** The servlet filters that run before the API's own filter, in the order of their declaration. */
@Configuration(proxyBeanMethods = false)
class ClientFilterWiring {
  @Bean
  FilterRegistrationBean<RejectionMetricsFilter> rejectionMetricsFilter(ObjectProvider<MeterRegistry> meters) {
    SingletonSupplier<RequestTimers> timers = SingletonSupplier.of(() -> new RequestTimers(meters.getObject()));
    return early(new RejectionMetricsFilter(timers::obtain), true);
  }

  @Bean
  FilterRegistrationBean<ClientAddressFilter> clientAddressFilter(NodeConfig config) {
    return early(new ClientAddressFilter(config.proxies().trusted()), !config.proxies().trusted().isEmpty());
  }

  @Bean
  FilterRegistrationBean<AllowedHostsFilter> allowedHostsFilter(NodeConfig config) {
    List<String> ownNames = Stream
        .concat(Stream.of(config.hostName()), config.advertised().stream().map(Listener::host)).toList();
    return early(new AllowedHostsFilter(config.proxies().allowedHosts(), ownNames,
        ClientApiWiring.byPort(config, (at, _) -> config.allowedOrigins(at))), config.security().anonymousAllowed());
  }

  private static <T extends Filter> FilterRegistrationBean<T> early(T filter, boolean enabled) {
    FilterRegistrationBean<T> registration = new FilterRegistrationBean<>(filter);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    registration.setEnabled(enabled);
    return registration;
  }
}
