package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.settings.RecordPart;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The query parameters with which any produce request selects schemas from the registry. */
public final class SchemaOptions {
  private final HttpServletRequest request;
  private final RegistryFacade registry;
  private final SchemaClient client;
  private final @Nullable SchemaChoice keySchema;
  private final @Nullable SchemaChoice valueSchema;
  private final @Nullable String keyMessage;
  private final @Nullable String valueMessage;

  /** @throws io.ottla.common.error.OttlaException INVALID_QUERY_PARAMETER */
  public SchemaOptions(HttpServletRequest request, HttpServletResponse response, RegistryFacade registry) {
    this.request = request;
    this.registry = registry;
    client = registry.client(AuthenticationFilter.context(request), warning -> Warnings.add(response, warning));
    keySchema = choice(request, "key_schema_id");
    valueSchema = choice(request, "value_schema_id");
    keyMessage = QueryParameters.text(request, "key_message");
    valueMessage = QueryParameters.text(request, "value_message");
  }

  private static @Nullable SchemaChoice choice(HttpServletRequest request, String name) {
    String text = QueryParameters.text(request, name);
    if (text == null) {
      return null;
    }
    if (text.equals("latest")) {
      return SchemaChoice.LATEST;
    }
    Integer id = positiveNumber(text);
    if (id == null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameter '" + name + "' must be the id of a schema, or latest.");
    }
    return SchemaChoice.ofId(null, id);
  }

  /** Parses an id or a version. Returns null if the text is neither. */
  public static @Nullable Integer positiveNumber(String text) {
    try {
      int number = Integer.parseInt(text);
      return number > 0 ? number : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Returns the encoding of a key or value for which the body selects no schema. */
  public Encoding encoding(RecordPart part, Encoding.Input input) {
    return encoding(part, input, part == RecordPart.KEY ? keySchema : valueSchema);
  }

  /** Returns the encoding of a key or value for which the body selects a schema. */
  public Encoding encoding(RecordPart part, Encoding.Input input, @Nullable SchemaChoice choice) {
    return new Encoding(input, choice, part == RecordPart.KEY ? keyMessage : valueMessage);
  }

  /** Returns the encodings of a request whose records are all alike. */
  RecordEncodings forAll(Encoding key, Encoding value) {
    return forEach(_ -> key, _ -> value, key.namesSchema() || value.namesSchema());
  }

  /** @param nameSchemas whether any of the encodings names a schema */
  public RecordEncodings forEach(IntFunction<Encoding> keys, IntFunction<Encoding> values, boolean nameSchemas) {
    return new RecordEncodings(keys, values,
        nameSchemas ? registry.forClient(AuthenticationFilter.context(request)) : null,
        bytes -> BodyReader.countExtraBytes(request, bytes), client);
  }
}
