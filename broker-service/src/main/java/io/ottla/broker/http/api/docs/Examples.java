package io.ottla.broker.http.api.docs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swagger.v3.oas.models.examples.Example;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Examples that work on the cluster they are read from: written for brokers 101 to 103, as a local cluster has them,
 * and told for those in service here.
 */
final class Examples {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern BROKER = Pattern.compile("\\b10([1-3])\\b");
  private static final Pattern BROKERS = Pattern.compile("\\[(\\d+(?:,\\d+)+)]");

  private static final String COLLECTION = "Collection";

  private final Map<String, Example> byShape;
  private final List<Integer> brokers;

  Examples(Map<String, Example> byShape, List<Integer> brokers) {
    this.byShape = byShape;
    this.brokers = brokers;
  }

  /** The example of a shape; of a collection, one with the example of its element. */
  @Nullable
  JsonNode of(String shape) {
    Example known = byShape.get(shape);
    if (known != null) {
      return JSON.valueToTree(known.getValue());
    }
    Example one = shape.startsWith(COLLECTION) ? byShape.get(shape.substring(COLLECTION.length())) : null;
    if (one == null) {
      return null;
    }
    JsonNode element = JSON.valueToTree(one.getValue());
    String self = element.path("metadata").path("self").asText();
    ObjectNode collection = JSON.createObjectNode().put("kind", element.path("kind").asText() + "List");
    collection.putObject("metadata").put("self", self.substring(0, self.lastIndexOf('/'))).putNull("next");
    collection.putArray("data").add(element);
    return collection;
  }

  /** An example as JSON. */
  JsonNode localise(Object example) {
    try {
      return JSON.readTree(localise(JSON.writeValueAsString(example)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("an example is not JSON", e);
    }
  }

  /** With fewer brokers than three, the last stands for the others too, once in each list. */
  String localise(String text) {
    if (brokers.isEmpty()) {
      return text;
    }
    String told = BROKER.matcher(text).replaceAll(
        found -> brokers.get(Math.min(Integer.parseInt(found.group(1)), brokers.size()) - 1).toString());
    return BROKERS.matcher(told).replaceAll(
        found -> Arrays.stream(found.group(1).split(",")).distinct().collect(Collectors.joining(",", "[", "]")));
  }
}
