package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;

/** Parses numeric path parameters, and creates the errors for paths that refer to unknown topics or partitions. */
public final class PathParameters {
  private PathParameters() {
  }

  /** Parses a partition number. The caller must check that the topic has this partition. */
  public static int partition(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw ErrorCode.MALFORMED_PARTITION.exception("'" + text + "' is not a partition number.");
    }
  }

  public static int broker(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw ErrorCode.NOT_FOUND.exception("'" + text + "' is not a broker id.");
    }
  }

  public static OttlaException unknownPartition(String partition) {
    ErrorCode code = partition.startsWith("-") ? ErrorCode.NEGATIVE_PARTITION : ErrorCode.UNKNOWN_PARTITION;
    return code.exception("Partition " + partition + " not found.");
  }

  /** Returns Confluent's error for an unknown topic, for the v3 API and for listeners with an explicit dialect. */
  public static OttlaException unhosted() {
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.exception("This server does not host this topic-partition.");
  }
}
