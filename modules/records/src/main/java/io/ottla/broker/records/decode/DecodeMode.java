package io.ottla.broker.records.decode;

import io.ottla.common.metadata.registry.SchemaType;
import org.jspecify.annotations.Nullable;

/** Selects the keys and values that a reader decodes. */
public enum DecodeMode {
  NEVER(null),
  /** The keys or values that the topic's settings declare as typed. */
  TYPED(null),
  /** Every value, and each key that is typed or has a schema id. */
  ALWAYS(null),
  /** Each key or value that is typed or has a schema id. */
  DETECT(null),
  /** Like {@link #ALWAYS}, with the REST Proxy's JSON mapping. Only values of this type are decoded. */
  AVRO(SchemaType.AVRO),
  PROTOBUF(SchemaType.PROTOBUF),
  JSON_SCHEMA(SchemaType.JSON);

  private final @Nullable SchemaType requiredType;

  DecodeMode(@Nullable SchemaType requiredType) {
    this.requiredType = requiredType;
  }

  /** Returns the mode of the option {@code decode}, which is null if the client has not set it. */
  public static DecodeMode of(@Nullable Boolean decode) {
    return decode == null ? TYPED : decode ? ALWAYS : NEVER;
  }

  @Nullable
  SchemaType requiredType() {
    return requiredType;
  }
}
