package io.ottla.broker.http.api.admin.configs;

import io.ottla.broker.http.api.Incomplete;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

// @formatter:off: one component after the other, each with its annotations
/** Request bodies for settings. The controller quorum validates the values. */
public final class ConfigRequests {
  private ConfigRequests() {
  }

  @Schema(name = "SetConfigRequest")
  record SetConfig(
      @NotNull(message = "'value' is missing; DELETE this path to restore the default.")
      @JsonDeserialize(using = SettingValue.class)
      @Schema(types = {"string", "number", "boolean"}, description = "Stored as a string.") String value) {}

  @Schema(name = "AlterConfigsRequest")
  record AlterConfigs(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to change.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object with 'name' and 'value'.")
          @Valid ConfigChange> data,
      @Schema(description = "Only checks the request.", defaultValue = "false") @Nullable Boolean validateOnly) {

    List<Change> toChanges() {
      List<Change> changes = data.stream().map(ConfigChange::toChange).toList();
      Set<String> names = new HashSet<>();
      for (Change change : changes) {
        if (!names.add(change.name())) {
          throw ErrorCode.MALFORMED_BODY.exception("Config " + change.name() + " is specified more than once.");
        }
      }
      return changes;
    }
  }

  record ConfigChange(
      @NotNull(message = "An element of 'data' has no 'name'.") String name,
      @JsonDeserialize(using = SettingValue.class)
      @Schema(types = {"string", "number", "boolean", "null"}, description = "Stored as a string.")
      @Nullable String value,
      @Schema(allowableValues = {"SET", "DELETE"}, defaultValue = "SET", description = "DELETE restores the default.")
      @Nullable String operation) {

    Change toChange() {
      return switch (operation == null ? "SET" : operation.toUpperCase(Locale.ROOT)) {
        case "SET" -> {
          if (value == null) {
            throw ErrorCode.MALFORMED_BODY.exception("Config " + name + " has no 'value'.");
          }
          yield new Change(name, value);
        }
        case "DELETE" -> new Change(name, null);
        default -> throw ErrorCode.MALFORMED_BODY.exception(
            "'operation' of config " + name + " must be SET or DELETE.");
      };
    }
  }

  /** Reads the value of a setting as a string. Clients may also send it as a number or a boolean. */
  public static final class SettingValue extends ValueDeserializer<String> {
    @Override
    public String deserialize(JsonParser json, DeserializationContext context) {
      if (!json.currentToken().isScalarValue()) {
        throw ErrorCode.MALFORMED_BODY.exception("'" + json.currentName() + "' must be a string, a number or a "
            + "boolean; a list is written as one string, such as \"compact,delete\".");
      }
      return json.getString();
    }
  }
}
