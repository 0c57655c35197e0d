package io.ottla.broker.registry.format.avro;

import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Copies the default of a field from the library, which holds it as a tree of Jackson 2. */
final class DeclaredDefault {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private DeclaredDefault() {
  }

  static JsonNode of(Schema.Field field) {
    return copy(Accessor.defaultValue(field));
  }

  /** A copy through JSON text would turn an infinite number into a string. */
  private static JsonNode copy(com.fasterxml.jackson.databind.JsonNode value) {
    return switch (value.getNodeType()) {
      case OBJECT -> {
        ObjectNode object = NODES.objectNode();
        value.properties().forEach(member -> object.set(member.getKey(), copy(member.getValue())));
        yield object;
      }
      case ARRAY -> {
        ArrayNode array = NODES.arrayNode(value.size());
        value.forEach(element -> array.add(copy(element)));
        yield array;
      }
      case NUMBER ->
          value.isIntegralNumber() ? NODES.numberNode(value.bigIntegerValue()) : NODES.numberNode(value.doubleValue());
      case STRING -> NODES.stringNode(value.textValue());
      case BOOLEAN -> NODES.booleanNode(value.booleanValue());
      default -> NODES.nullNode();
    };
  }
}
