package io.ottla.common.record;

import java.util.Optional;

/** The compression codec of a batch, as stored in its attributes. The compressed formats are the same as Kafka's. */
public enum Compression {
  NONE(0),
  /** The gzip format (RFC 1952). */
  GZIP(1),
  /** The stream format of the snappy-java library. */
  SNAPPY(2),
  /** The LZ4 frame format. */
  LZ4(3),
  /** The Zstandard frame format. */
  ZSTD(4),
  /** An undefined code. */
  UNKNOWN(-1);

  private static final Compression[] BY_CODE = {NONE, GZIP, SNAPPY, LZ4, ZSTD, UNKNOWN, UNKNOWN, UNKNOWN};

  private final int code;

  Compression(int code) {
    this.code = code;
  }

  /**
   * Returns the codec that a topic's {@code compression.type} requires, or an empty value if batches keep the
   * producer's codec.
   *
   * @param value {@code producer}, {@code uncompressed}, {@code none}, {@code gzip}, {@code snappy}, {@code lz4} or
   *     {@code zstd}
   */
  public static Optional<Compression> ofTopicSetting(String value) {
    return switch (value) {
      case "producer" -> Optional.empty();
      case "none", "uncompressed" -> Optional.of(NONE);
      case "gzip" -> Optional.of(GZIP);
      case "snappy" -> Optional.of(SNAPPY);
      case "lz4" -> Optional.of(LZ4);
      case "zstd" -> Optional.of(ZSTD);
      default -> throw new IllegalArgumentException("unknown compression type " + value);
    };
  }

  static Compression ofAttributes(int attributes) {
    return BY_CODE[attributes & BatchFormat.COMPRESSION_MASK];
  }

  /** Returns the code of this codec in a batch's attributes. */
  int code() {
    if (this == UNKNOWN) {
      throw new IllegalArgumentException("cannot write a batch with an unknown compression codec");
    }
    return code;
  }
}
