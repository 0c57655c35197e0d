package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.admission.TailLimits;
import io.ottla.broker.http.api.records.tail.TailRequests;
import io.ottla.broker.http.api.records.tail.TailsController;
import io.ottla.broker.records.tail.TailMetrics;
import io.ottla.broker.records.tail.Tails;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of live tails. */
@Configuration(proxyBeanMethods = false)
@Import({TailRequests.class, TailsController.class})
class TailWiring {
  @Bean
  TailLimits tailLimits(NodeConfig config, ClientCapacity capacity) {
    return new TailLimits(Math.min(config.http().maxTails(), capacity.tails()));
  }

  @Bean
  Tails tails(NodeConfig config, BrokerView view, MemoryBudget memory, TailLimits limits, MeterRegistry meters) {
    return new Tails(view, memory, MonotonicClock.system(), config.http().maxTailAgeMs(),
        new TailMetrics(meters, limits));
  }
}
