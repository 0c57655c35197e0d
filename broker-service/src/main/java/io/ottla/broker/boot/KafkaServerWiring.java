package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.kafka.KafkaServer;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.sasl.SaslMechanisms;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.time.MonotonicClock;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka listeners. */
@Configuration(proxyBeanMethods = false)
class KafkaServerWiring {
  @Bean
  KafkaServer.Security kafkaSecurity(NodeConfig config, ClientServer http, Authenticator authenticator,
      Admission admission) {
    return new KafkaServer.Security(http.tls(), SaslMechanisms.of(config.security().mechanisms(), authenticator),
        authenticator, admission);
  }

  @Bean
  KafkaServer.Resources kafkaResources(ClientCapacity capacity, MemoryBudget memory, MeterRegistry meters,
      MonotonicClock clock) {
    return new KafkaServer.Resources(capacity, memory, meters, clock);
  }

  @Bean
  KafkaLifecycle kafkaLifecycle(NodeConfig config, ObjectProvider<KafkaApi.Family> families,
      KafkaServer.Security security, KafkaServer.Resources resources, BrokerView view, HealthSource health) {
    KafkaServer server =
        new KafkaServer(config, families.stream().toList(), security, resources, () -> hasStarted(view));
    server.disconnectWhen(() -> view.image().isAvoided(view.brokerId()) && !health.hungLogDirs().isEmpty());
    return new KafkaLifecycle(server);
  }

  /** Until the metadata includes the broker's own registration, it may lack topics, users and ACLs that exist. */
  private static boolean hasStarted(BrokerView view) {
    long registration = view.brokerEpoch();
    return registration >= 0 && view.image().index() >= registration;
  }

  /** Starts the listeners before the broker registers, and stops them after its controlled shutdown. */
  static final class KafkaLifecycle implements SmartLifecycle {
    private final KafkaServer server;
    private volatile boolean running;

    KafkaLifecycle(KafkaServer server) {
      this.server = server;
    }

    @Override
    public void start() {
      server.start();
      running = true;
    }

    @Override
    public void stop() {
      running = false;
      server.stop();
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public int getPhase() {
      return SmartLifecycle.DEFAULT_PHASE - 1;
    }
  }
}
