package io.ottla.broker.http.api;

import io.ottla.formats.json.JsonDefaults;
import java.lang.reflect.RecordComponent;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The JSON form of the REST API's records, whose components become fields in snake case. */
public final class ApiJson {
  private ApiJson() {
  }

  public static JsonMapper.Builder mapper() {
    return JsonDefaults.mapper().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
  }

  public static String fieldName(RecordComponent component) {
    return PropertyNamingStrategies.SNAKE_CASE.nameForField(null, null, component.getName());
  }
}
