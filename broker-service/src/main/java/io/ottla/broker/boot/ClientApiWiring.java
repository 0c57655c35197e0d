package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.http.api.AdmissionFilter;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.ApiJson;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.CrossOriginFilter;
import io.ottla.broker.http.api.DirectHandler;
import io.ottla.broker.http.api.ErrorAdvice;
import io.ottla.broker.http.api.RequestFilter;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.http.api.admin.AdminController;
import io.ottla.broker.http.api.admin.MetadataController;
import io.ottla.broker.http.api.group.ConsumerOffsetsController;
import io.ottla.broker.http.api.group.ConsumerRecordsController;
import io.ottla.broker.http.api.group.ConsumersController;
import io.ottla.broker.http.api.records.DirectRecords;
import io.ottla.broker.http.api.records.produce.BodyProduceController;
import io.ottla.broker.http.api.records.produce.ProduceController;
import io.ottla.broker.http.api.records.produce.v3.ProduceRecordsController;
import io.ottla.broker.http.api.records.read.RawRecordController;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.TopicRecordsController;
import io.ottla.broker.http.api.schema.SchemaController;
import io.ottla.broker.http.api.transaction.AtomicWriteController;
import io.ottla.broker.http.api.transaction.BackupPointsController;
import io.ottla.broker.http.api.transaction.TransactionsController;
import io.ottla.broker.http.console.ConsolePages;
import io.ottla.broker.metrics.ErrorCounters;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.transaction.BackupPointFacade;
import io.ottla.common.config.Dialect;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/**
 * Spring configuration of the broker's REST API: the REST controllers, which call the facades, and the filters and
 * error handling in front of them. Requires {@link NodeConfig} and {@link BrokerView} beans, and the gateways that the
 * facades of {@link ClientAccessWiring} use.
 */
@Configuration(proxyBeanMethods = false)
@PropertySource("classpath:io/ottla/broker/boot/client-api.properties")
@Import({ClientFilterWiring.class, ClientApiMvc.class, ClientAccessWiring.class, ClientApiDocumentation.class,
    SchemaController.class, RegistryApiWiring.class, CheckpointApiWiring.class,
    AdminApiWiring.class, AtomicWriteController.class, QueueApiWiring.class, TailWiring.class, ConsoleWiring.class,
    ErrorAdvice.class, RemoteRestoreWiring.class, MirrorApiWiring.class,
    MetadataController.class,
    AdminController.class,
    ProduceController.class,
    RecordsController.class, TopicRecordsController.class, DirectRecords.class, ConsumersController.class,
    ConsumerOffsetsController.class, ConsumerRecordsController.class, ProduceRecordsController.class,
    BodyProduceController.class, RawRecordController.class, TransactionsController.class,
    BackupPointsController.class, BackupPointFacade.class})
public class ClientApiWiring {
  @Bean
  JsonMapper apiJson() {
    return ApiJson.mapper().build();
  }

  @Bean
  StartedInterceptor startedInterceptor(BrokerView view, Access access) {
    return new StartedInterceptor(view,
        (request, topic) -> access.require(AuthenticationFilter.context(request), AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            topic));
  }

  @Bean
  ErrorCounters errorCounters(MeterRegistry meters) {
    return new ErrorCounters(meters);
  }

  /** Registers CORS before {@link ApiFilter}, which handles some requests itself and skips all later filters. */
  @Bean
  FilterRegistrationBean<CrossOriginFilter> crossOriginFilter(NodeConfig config) {
    FilterRegistrationBean<CrossOriginFilter> registration = new FilterRegistrationBean<>(
        new CrossOriginFilter(byPort(config, (at, _) -> config.allowedOrigins(at)), listeners(config)));
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
    return registration;
  }

  /**
   * {@link ApiFilter} runs before all remaining filters, so that metrics and REST controllers see normalized paths. Its
   * dependencies are resolved lazily, because the web server creates the filter before most other beans.
   */
  @Bean
  FilterRegistrationBean<ApiFilter> apiFilter(NodeConfig config, MemoryBudget memory,
      ObjectProvider<RequestFilter> authenticationFilter, ObjectProvider<DirectHandler> direct,
      ObjectProvider<ErrorCounters> errors) {
    SingletonSupplier<ErrorCounters> counters = SingletonSupplier.of(errors::getObject);
    FilterRegistrationBean<ApiFilter> registration = new FilterRegistrationBean<>(
        new ApiFilter(new AdmissionFilter(config.http().maxBodyBytes(), memory),
            new ConsolePages(config.console()), SingletonSupplier.of(authenticationFilter::getObject),
            SingletonSupplier.of(direct::getObject),
            listeners(config),
            code -> counters.obtain().accept(code)));
    registration.setOrder(Ordered.HIGHEST_PRECEDENCE + 1);
    return registration;
  }

  static IntFunction<ClientListener> listeners(NodeConfig config) {
    return byPort(config, (at, dialect) -> new ClientListener(dialect, config.published(at), config.namesDialect(at)));
  }

  /**
   * Returns a function that maps a request's local port to the value for that client listener. An unknown port maps to
   * the main listener, because the web server may have bound that listener to a different port.
   */
  static <T> IntFunction<T> byPort(NodeConfig config, BiFunction<Listener, Dialect, T> of) {
    Map<Integer, T> byPort = new HashMap<>();
    config.clientListeners().forEach((at, dialect) -> byPort.put(at.port(), of.apply(at, dialect)));
    T main = Objects.requireNonNull(byPort.get(config.listener(Listener.CLIENT).port()));
    return port -> byPort.getOrDefault(port, main);
  }
}
