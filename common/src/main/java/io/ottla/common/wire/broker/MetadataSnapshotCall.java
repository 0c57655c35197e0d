package io.ottla.common.wire.broker;

/**
 * Constants for a controller's {@code GET /cluster/v1/snapshot} endpoint, which streams the latest metadata snapshot in
 * the format of {@link io.ottla.common.metadata.json.ImageSnapshot}. The snapshot's index, term and cluster id are sent
 * as headers, because they are known before the body is written.
 */
public final class MetadataSnapshotCall {
  public static final String PATH = "/cluster/v1/snapshot";
  public static final String MEDIA_TYPE = "application/x-ndjson";
  /** The header that contains the index of the last entry in the snapshot. */
  public static final String INDEX_HEADER = "Ottla-Snapshot-Index";
  /** The header that contains the term of the last entry in the snapshot. */
  public static final String TERM_HEADER = "Ottla-Snapshot-Term";
  public static final String CLUSTER_HEADER = "Ottla-Cluster-Id";

  private MetadataSnapshotCall() {
  }
}
