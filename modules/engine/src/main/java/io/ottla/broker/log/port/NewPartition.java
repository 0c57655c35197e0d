package io.ottla.broker.log.port;

import java.util.List;
import java.util.Map;

/**
 * The initial content of a new replica's directory.
 *
 * @param files the names of the empty files to create
 * @param checkpoints the checkpoint files to create, as a map from name to content
 */
public record NewPartition(PartitionMetadata metadata, List<String> files, Map<String, byte[]> checkpoints) {}
