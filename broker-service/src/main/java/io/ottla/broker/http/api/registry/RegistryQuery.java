package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the path variables and query parameters of the registry's routes. An empty parameter counts as absent. */
final class RegistryQuery {
  /** The prefixes with which Confluent's clients select the default context, or all contexts. */
  private static final Pattern CONTEXT_PREFIX = Pattern.compile("^:[.*]:");
  /** The heap size of an element of a list, without the texts that it shares with the metadata. */
  static final int ELEMENT_BYTES = 64;

  private RegistryQuery() {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "normalize", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Normalize the schema first. The default is the `normalize` of the subject's config.")
  @interface Normalize {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "deleted", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Include soft-deleted versions.")
  @interface Deleted {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "deletedOnly", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "List only what is soft-deleted.")
  @interface DeletedOnly {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "subjectPrefix", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "List only the subjects that start with this text.")
  @interface Prefix {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "offset", in = ParameterIn.QUERY, schema = @Schema(implementation = Integer.class),
      description = "The number of elements to skip.")
  @Parameter(name = "limit", in = ParameterIn.QUERY, schema = @Schema(implementation = Integer.class),
      description = "The maximum number of elements, or -1 for all, which is the default.")
  @interface Paged {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "format", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "With `serialized`, a Protobuf schema is returned as a base64 `FileDescriptorProto`.")
  @interface Format {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "permanent", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Delete permanently, which requires an earlier soft deletion.")
  @interface Permanent {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "force", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Also delete the version that encodes the keys of a topic without `key.schema.version`.")
  @interface ForceDeletion {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "subject", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "A hint of Confluent's clients. The response is the same for every subject.")
  @Parameter(name = "fetchMaxId", in = ParameterIn.QUERY, hidden = true,
      schema = @Schema(implementation = String.class, allowableValues = "false"))
  @interface SubjectHint {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "verbose", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Return the conflicts in `messages`.", example = "true")
  @interface Verbose {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "defaultToGlobal", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Return the global value instead of 404 if the subject has none of its own.", example = "true")
  @interface DefaultToGlobal {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "force", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Allow `IMPORT` although live versions exist.")
  @interface Force {}

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "force", in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
      description = "Import a schema with its `id` also in the mode `READWRITE`.")
  @interface ForceImport {}

  /** Declares the parameter that Confluent's clients also send for the global scope, where it changes nothing. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "defaultToGlobal", in = ParameterIn.QUERY, hidden = true,
      schema = @Schema(implementation = Boolean.class))
  @interface GlobalScope {}

  /** Declares the parameter with which Confluent's clients also delete the modes of a context's subjects. */
  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(name = "recursive", in = ParameterIn.QUERY, hidden = true,
      schema = @Schema(implementation = String.class, allowableValues = "false"))
  @interface Recursive {}

  static boolean flag(HttpServletRequest request, String name) {
    return Objects.requireNonNullElse(optionalFlag(request, name), false);
  }

  static @Nullable Boolean optionalFlag(HttpServletRequest request, String name) {
    return switch (text(request, name).toLowerCase(Locale.ROOT)) {
      case "" -> null;
      case "true" -> true;
      case "false" -> false;
      default ->
          throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' must be true or false.");
    };
  }

  static SubjectQueries.Selection selection(HttpServletRequest request) {
    boolean all = flag(request, "deleted");
    return flag(request, "deletedOnly") ? SubjectQueries.Selection.DELETED
        : all ? SubjectQueries.Selection.ALL : SubjectQueries.Selection.LIVE;
  }

  static String prefix(HttpServletRequest request) {
    return CONTEXT_PREFIX.matcher(text(request, "subjectPrefix")).replaceFirst("");
  }

  /** Applies {@code offset} and {@code limit}, and charges the list to the request's memory. */
  static <T> List<T> page(HttpServletRequest request, Stream<T> all) {
    int offset = number(request, "offset", 0, 0);
    int limit = number(request, "limit", -1, -1);
    List<T> page = all.skip(offset).limit(limit < 0 ? Long.MAX_VALUE : limit).toList();
    ApiFilter.memory(request).add((long) ELEMENT_BYTES * page.size());
    return page;
  }

  /** Returns the function that prints schemas in the requested {@code format}. */
  static Function<StoredSchema, String> printer(SubjectQueries queries, HttpServletRequest request,
      HttpServletResponse response) {
    String format = text(request, "format");
    if (format.equalsIgnoreCase("serialized")) {
      return stored -> {
        String text = queries.serializedText(stored);
        ApiFilter.memory(request).add(stored.type() == SchemaType.PROTOBUF ? text.length() : 0);
        return text;
      };
    }
    if (!format.isEmpty() && !format.equalsIgnoreCase("default")) {
      Warnings.add(response, "The format " + UnknownNames.quoted(List.of(format))
          + " is not supported, so schemas are returned as they are stored.");
    }
    return StoredSchema::text;
  }

  /** Parses a version in a path to a number from 1, or to {@link SubjectQueries#LATEST}. */
  static int version(String text) {
    if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
      return SubjectQueries.LATEST;
    }
    return positive(text).orElseThrow(() -> ErrorCode.INVALID_SUBJECT_VERSION.exception("The version "
        + UnknownNames.quoted(List.of(text)) + " is not valid. Use a number from 1 to 2147483647, or 'latest'."));
  }

  static int id(String text) {
    return positive(text).orElseThrow(() -> notFound(text));
  }

  static UUID guid(String text) {
    try {
      return UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw notFound(text);
    }
  }

  private static OttlaException notFound(String id) {
    return ErrorCode.SCHEMA_ID_NOT_FOUND.exception("Schema " + UnknownNames.quoted(List.of(id)) + " not found.");
  }

  private static OptionalInt positive(String text) {
    long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : 0;
    return number >= 1 && number <= Integer.MAX_VALUE ? OptionalInt.of((int) number) : OptionalInt.empty();
  }

  private static int number(HttpServletRequest request, String name, int absent, int min) {
    return text(request, name).isEmpty() ? absent
        : QueryParameters.number(request, name, absent, min, Integer.MAX_VALUE);
  }

  private static String text(HttpServletRequest request, String name) {
    return Objects.requireNonNullElse(QueryParameters.text(request, name), "");
  }
}
