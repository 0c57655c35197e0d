package io.ottla.broker.registry;

import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.SchemaType;
import java.util.List;

/** The warnings for a registration that has succeeded, but probably has an effect that the client does not want. */
public final class RegistrationWarnings {
  private final RegisteredSchemas schemas;

  public RegistrationWarnings(RegisteredSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns the warnings for a version that the client has just registered, or registered again. May block. */
  public List<String> of(RegisteredVersion registered) {
    if (registered.schema().content().type() != SchemaType.AVRO) {
      return List.of();
    }
    try {
      return schemas.resolve(registered.schema()).parsed().codec(List.of()).warnings();
    } catch (OttlaException e) {
      // An error response would claim that nothing has changed.
      return List.of("The schema is registered, but the broker could not check its decimals. " + e.getMessage());
    }
  }
}
