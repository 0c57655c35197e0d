package io.ottla.broker.boot;

import io.ottla.common.config.NodeConfig;
import java.util.Objects;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Spring configuration of the Kafka protocol. A broker without a Kafka listener loads none of its classes. */
@Configuration(proxyBeanMethods = false)
@Conditional(KafkaWiring.HasListener.class)
@Import({KafkaServerWiring.class, KafkaRecordsWiring.class, KafkaGroupsWiring.class, KafkaAdminWiring.class,
    KafkaShareFetchWiring.class})
class KafkaWiring {
  static final class HasListener implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Objects.requireNonNull(context.getBeanFactory()).getSingleton("nodeConfig") instanceof NodeConfig config
          && !config.kafkaListeners().isEmpty();
    }
  }
}
