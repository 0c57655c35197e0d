package io.ottla.cluster.kit;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

/** Compares JSON documents with those that a release has stored. */
public final class JsonAssertions {
  private JsonAssertions() {
  }

  /** Compares two documents, and permits the fields that a later release has added. */
  public static void assertIncludes(JsonNode actual, JsonNode expected, String path) {
    assertThat(actual.getNodeType()).as("%s: %s", path, actual).isEqualTo(expected.getNodeType());
    if (expected.isObject()) {
      expected.properties()
          .forEach(field -> assertIncludes(actual.path(field.getKey()), field.getValue(), path + "." + field.getKey()));
    } else if (expected.isArray()) {
      assertThat(actual).as(path).hasSameSizeAs(expected);
      for (int i = 0; i < expected.size(); i++) {
        assertIncludes(actual.path(i), expected.path(i), path + "[" + i + "]");
      }
    } else if (expected.isNumber()) {
      assertThat(actual.decimalValue()).as(path).isEqualByComparingTo(expected.decimalValue());
    } else {
      assertThat(actual.asString()).as(path).isEqualTo(expected.asString());
    }
  }
}
