package io.ottla.broker.registry.format;

/**
 * How the sender of a Protobuf text numbers nested messages. protoc also counts the types that it generates for maps
 * and groups, whereas Confluent's Java serializers count only the messages that a text declares.
 *
 * <p>Brokers number every <em>stored</em> text as protoc does. A rule therefore determines how a text is printed for
 * storage, and need not be stored itself. A descriptor keeps its own numbering under every rule.
 */
public enum PathRule {
  /** Counts as protoc does, and prints every entry type as a map. Versions before 0.4 stored this form. */
  COMPILED,
  /** Counts as protoc does, and keeps declared entry types. This rule does not change a stored text. */
  STORED,
  /** Counts as protoc does, and declares the entry types that precede a message, so that Java agrees. */
  AS_DESCRIPTOR,
  /** Counts declared messages, including entry types. They are printed before the maps, so that protoc agrees. */
  DECLARED,
  /** Like {@link #DECLARED}, but skips entry types, as a Java serializer with {@code normalize.schemas} does. */
  DECLARED_WITHOUT_ENTRIES
}
