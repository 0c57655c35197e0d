package io.ottla.common.metadata.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.security.Acl;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.ResourceType;
import io.ottla.formats.json.JsonDefaults;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdConverter;

/**
 * The Jackson configuration of the stored form. A record's components are its JSON fields, in declaration order, so
 * renaming or reordering a component changes the format. A {@code @Nullable} component is optional and is omitted when
 * null; every other component is required. Values are never coerced to another type.
 */
final class StrictMapper {
  /** The current version of every type of record and snapshot line. */
  static final int VERSION = 1;

  static final JsonMapper MAPPER = JsonDefaults.mapper(JsonDefaults.factory().rootValueSeparator("").build())
      .annotationIntrospector(new RequiredUnlessNullable())
      .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
      .withCoercionConfigDefaults(coercion -> EnumSet.allOf(CoercionInputShape.class)
          .forEach(shape -> coercion.setCoercion(shape, CoercionAction.Fail)))
      .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, null))
      .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(JsonAutoDetect.Visibility.NONE))
      // The caller owns the stream, and must see the stream's own exceptions.
      .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
      .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
      .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE, SerializationFeature.WRAP_EXCEPTIONS)
      .disable(DeserializationFeature.WRAP_EXCEPTIONS)
      .addMixIn(FeatureRange.class, AsArray.class)
      .addMixIn(ApiKey.class, KeyNames.class)
      .addMixIn(RemoveApiKey.class, KeyNames.class)
      .addMixIn(Acl.class, AclNames.class)
      .build();

  private StrictMapper() {
  }

  /** A stored object: {@code type}, {@code version}, then the components of {@code fields}. */
  @JsonPropertyOrder({"type", "version", "fields"})
  record Typed(String type, int version, @JsonUnwrapped Record fields) {
    Typed(String type, Record fields) {
      this(type, VERSION, fields);
    }
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  @JsonDeserialize(converter = RangeFromArray.class)
  interface AsArray {}

  /** Validates the array's length, because Jackson's built-in array deserialization ignores extra elements. */
  static final class RangeFromArray extends StdConverter<int[], FeatureRange> {
    @Override
    public FeatureRange convert(int[] bounds) {
      if (bounds.length != 2) {
        throw new IllegalArgumentException("a feature range has " + bounds.length + " bounds, expected 2");
      }
      return new FeatureRange(bounds[0], bounds[1]);
    }
  }

  interface KeyNames {
    @JsonProperty("keyId")
    String id();
  }

  interface AclNames {
    @JsonProperty("resourceType")
    ResourceType type();

    @JsonProperty("resourceName")
    String name();

    @JsonProperty("patternType")
    PatternType pattern();
  }

  private static final class RequiredUnlessNullable extends JacksonAnnotationIntrospector {
    @Override
    public @Nullable Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
      return member instanceof AnnotatedParameter parameter
          ? !member.getDeclaringClass().getRecordComponents()[parameter.getIndex()].getAnnotatedType()
              .isAnnotationPresent(Nullable.class)
          : null;
    }
  }
}
