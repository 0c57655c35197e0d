package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@Tag("containers")
@EnabledIfSystemProperty(named = "ottla.image", matches = ".+", disabledReason = "needs Docker and -Dottla.image")
class OttlaContainerIT {
  @Test
  void theContainerServesBothProtocolsOnMappedPorts() throws Exception {
    try (OttlaContainer container = new OttlaContainer(System.getProperty("ottla.image"))) {
      container.start();
      Clients.assertBothProtocolsWork(container.getBootstrapServers(), container.getHttpUrl());
    }
  }

  @Test
  void anInvalidSettingFailsTheStartWithTheNodesMessage() {
    try (OttlaContainer container = new OttlaContainer(System.getProperty("ottla.image"))) {
      assertThatThrownBy(container.withSetting("durability", "sometimes")::start).rootCause()
          .hasMessageContainingAll("Ottla exited during startup", "durability", "sometimes");
    }
  }
}
