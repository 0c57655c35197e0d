package io.ottla.broker.registry;

import io.ottla.broker.registry.format.PathLayout;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.util.List;
import java.util.Optional;

/** The warnings for a registration that has succeeded, but probably has an effect that the client does not want. */
public final class RegistrationWarnings {
  private final RegisteredSchemas schemas;

  public RegistrationWarnings(RegisteredSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns a warning if code that is generated from the client's text cannot use the version's message paths. */
  static Optional<String> ofPaths(PathLayout sent, PathLayout stored) {
    if (!sent.compilesDifferently(stored)) {
      return Optional.empty();
    }
    return Optional.of("A map or group precedes a nested message. Generated code may not find this version with "
        + "auto.register.schemas=false, and Python with use.latest.version writes that message as another one. Declare "
        + "nested messages first and generate the code again, or set " + ClusterConfigs.COUNT_MAP_ENTRIES.name()
        + "=true, delete this version and register the file again without normalize.");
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
