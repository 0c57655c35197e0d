package io.ottla.common.wire.admin;

import io.ottla.common.error.ErrorCode;
import java.util.List;

/**
 * The response to an {@link ElectLeadersRequest}. Partitions that needed no election are omitted.
 *
 * @param more whether further elections did not fit into one metadata log entry, so the client must repeat the request
 * @param metadataIndex the index of the entry that contains the elections
 */
public record ElectLeadersResponse(List<Elected> elected, List<Failure> failures, boolean more,
    long metadataIndex) implements AdminResponse {
  /** A successful election. If {@code unclean} is true, the election may have lost committed records. */
  public record Elected(String topic, int partition, int leader, boolean unclean) {}

  public record Failure(String topic, int partition, ErrorCode code, String message) {}
}
