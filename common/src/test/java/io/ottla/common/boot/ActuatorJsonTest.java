package io.ottla.common.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ActuatorJsonTest {
  record Status(String status) {}

  record Component(Map<String, Integer> details, @JsonUnwrapped Status status) {}

  record Health(int groups, Map<String, Component> components, @JsonUnwrapped Status status) {}

  @Test
  void theStatusComesFirstWhateverTheOrderOfTheProperties() {
    Health health = new Health(0, Map.of("a", new Component(Map.of("b", 1), new Status("DOWN"))), new Status("UP"));

    assertThat(ActuatorJson.mapper().writeValueAsString(health)).isEqualTo("""
        {"status":"UP","components":{"a":{"status":"DOWN","details":{"b":1}}},"groups":0}""");
  }
}
