package io.ottla.broker.registry.format.compatibility.jsonschema;

import io.ottla.broker.registry.format.compatibility.jsonschema.Constraint.AllOf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the graph that a schema and its references form. It accepts the values that satisfy all its constraints.
 * The graph can have cycles, so a node is created before it is defined, and nodes are compared by identity. The graph
 * is not changed after it has been built.
 */
public final class Subschema {
  private final Location location;
  private List<Constraint> constraints = List.of();
  private boolean hasDefault;
  private boolean shared;
  private @Nullable Subschema withoutNullable;

  public Subschema(Location location) {
    this.location = location;
  }

  public static Subschema of(Location location, List<Constraint> constraints) {
    Subschema schema = new Subschema(location);
    schema.define(constraints);
    return schema;
  }

  public void define(List<Constraint> definition) {
    constraints = List.copyOf(definition);
  }

  public void markDefault() {
    hasDefault = true;
  }

  /** Records that the node can be reached on several paths. Every cycle must contain such a node. */
  public void markShared() {
    shared = true;
  }

  /** Records that the node is the union of null and another node, because it has the keyword {@code nullable}. */
  public void markNullable(Subschema otherKeywords) {
    withoutNullable = otherKeywords;
  }

  /** Returns the node of the other keywords if this node has {@code nullable}, and otherwise null. */
  @Nullable
  Subschema withoutNullable() {
    return withoutNullable;
  }

  public Location location() {
    return location;
  }

  public List<Constraint> constraints() {
    return constraints;
  }

  boolean hasDefault() {
    return hasDefault;
  }

  boolean isShared() {
    return shared;
  }

  /** Returns the target if this node is only a reference, and otherwise this node. */
  Subschema resolved() {
    return constraints.size() == 1 && constraints.getFirst() instanceof AllOf(List<Subschema> parts)
        && parts.size() == 1 ? parts.getFirst() : this;
  }
}
