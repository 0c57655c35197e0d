package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.http.api.AllowedHostsFilter;
import io.ottla.broker.http.api.ClientAddressFilter;
import io.ottla.broker.http.api.CrossSiteFilter;
import io.ottla.broker.http.api.RejectionMetricsFilter;
import io.ottla.broker.metrics.RequestTimers;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.AllowedHosts;
import io.ottla.common.http.PemBundles;
import io.ottla.common.memory.HeapRegions;
import io.ottla.common.memory.MemoryBudget;
import jakarta.servlet.Filter;
import java.util.Comparator;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** The client listeners, their limits, and the filters that run before the API's own filter, in declaration order. */
@Configuration(proxyBeanMethods = false)
class ClientFilterWiring {
  @Bean
  ClientCapacity clientCapacity(NodeConfig config, HeapLedger heap) {
    return new ClientCapacity(heap.plan(), ClientServer.maxFiles(),
        config.clientListeners().size(), !config.kafkaListeners().isEmpty());
  }

  @Bean
  MemoryBudget requestMemory(ClientCapacity capacity) {
    return new MemoryBudget(capacity.memoryBytes(), HeapRegions.bytes());
  }

  @Bean
  ClientServer clientServer(NodeConfig config, SslBundles bundles, Environment environment, ClientCapacity capacity,
      MemoryBudget memory) {
    List<Listener> mainFirst = config.clientListeners().keySet().stream()
        .sorted(Comparator.comparing(one -> !one.name().equals(Listener.CLIENT))).toList();
    return new ClientServer(mainFirst, config.security(), new PemBundles(bundles, environment), capacity, memory);
  }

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
    return early(new AllowedHostsFilter(new AllowedHosts(config),
        ClientApiWiring.byPort(config, (at, _) -> config.allowedOrigins(at))), config.security().anonymousAllowed());
  }

  @Bean
  CrossSiteFilter crossSiteFilter(NodeConfig config) {
    return new CrossSiteFilter(ClientApiWiring.byPort(config, (at, _) -> config.allowedOrigins(at)),
        ClientApiWiring.listeners(config));
  }

  @Bean
  FilterRegistrationBean<CrossSiteFilter> crossSiteRegistration(CrossSiteFilter filter) {
    return early(filter, true);
  }

  private static <T extends Filter> FilterRegistrationBean<T> early(T filter, boolean enabled) {
    FilterRegistrationBean<T> registration = new FilterRegistrationBean<>(filter);
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    registration.setEnabled(enabled);
    return registration;
  }
}
