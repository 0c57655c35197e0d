package io.ottla.broker.records.decode;

import org.jspecify.annotations.Nullable;

/** The results of decoding one record. A component is null if the field is null or is not subject to decoding. */
public record DecodedRecord(@Nullable DecodedField key, @Nullable DecodedField value) {
  /** A record that is returned as it is stored. */
  public static final DecodedRecord UNCHANGED = new DecodedRecord(null, null);
}
