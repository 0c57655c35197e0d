package io.ottla.formats.json;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The Jackson settings from which every mapper and factory starts. Stored files, digests and the messages between nodes
 * depend on them, so a change here changes a format.
 */
public final class JsonDefaults {
  private static final int MAX_STRING_LENGTH = 20_000_000;

  private JsonDefaults() {
  }

  /** Returns the limits of a parser, for a caller that changes one of them. */
  public static StreamReadConstraints.Builder readLimits() {
    return StreamReadConstraints.builder().maxNestingDepth(JsonLimits.MAX_DEPTH)
        .maxNumberLength(JsonLimits.MAX_NUMBER_LENGTH).maxNameLength(JsonLimits.MAX_NAME_LENGTH)
        .maxStringLength(MAX_STRING_LENGTH);
  }

  /** A generator of UTF-8 escapes both surrogates of a character outside the Basic Multilingual Plane. */
  public static JsonFactoryBuilder factory() {
    return JsonFactory.builder().streamReadConstraints(readLimits().build())
        .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(JsonLimits.MAX_DEPTH).build())
        .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        // The default pool keeps as many buffers as were ever in use at once.
        .recyclerPool(JsonRecyclerPools.threadLocalPool());
  }

  public static JsonMapper.Builder mapper() {
    return mapper(factory().build());
  }

  /**
   * The mapper writes properties in declaration order and enums by name, and rejects unknown properties. A missing or
   * null primitive is zero. The mapper ignores what follows a value, so that it can read from within a stream.
   */
  public static JsonMapper.Builder mapper(JsonFactory factory) {
    return JsonMapper.builder(factory).disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
        .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .enable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
  }
}
