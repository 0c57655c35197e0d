package io.ottla.common.boot;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.ottla.formats.json.JsonDefaults;
import tools.jackson.databind.json.JsonMapper;

/**
 * The mapper of the actuator's responses, with which every health response and component starts with its status. Spring
 * Boot's own mapper sorts the fields, and an unsorted one follows the order of the getters, which varies between runs.
 */
public final class ActuatorJson {
  @JsonPropertyOrder({"status", "components", "details", "groups"})
  private interface StatusFirst {}

  private ActuatorJson() {
  }

  public static JsonMapper mapper() {
    return JsonDefaults.mapper().addMixIn(Object.class, StatusFirst.class).build();
  }
}
