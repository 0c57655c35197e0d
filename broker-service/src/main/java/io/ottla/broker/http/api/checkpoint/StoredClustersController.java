package io.ottla.broker.http.api.checkpoint;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.broker.checkpoint.CheckpointAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the clusters in the bucket and returns their checkpoints, for {@code ottla restore}. */
@RestController
@RequestMapping(path = "/storage/clusters", produces = MediaTypes.JSON)
@Tag(name = "Brokers")
public final class StoredClustersController {
  private final CheckpointAdmin checkpoints;

  public StoredClustersController(CheckpointAdmin checkpoints) {
    this.checkpoints = checkpoints;
  }

  record StoredCluster(String clusterId,
      @Schema(description = "The time of the newest checkpoint, in ISO 8601.") String checkpointAt) {}

  @ApiDoc(example = "{'url':'s3://logs/prod','cluster_id':'c2',"
      + "'clusters':[{'cluster_id':'c1','checkpoint_at':'2026-01-05T10:00:00Z'}]}")
  record StoredClusters(@Schema(description = "The value of `remote.storage.url`.") String url,
      @Schema(description = "The id of this cluster.") String clusterId, List<StoredCluster> clusters) {}

  @ApiDoc(example = "{'checkpoint':{'format':2,'cluster_id':'c1','topics':[],'groups':[]}}")
  record ClusterCheckpoint(@Schema(implementation = Object.class, types = "object",
      description = "The JSON of a backup's `cluster.json`, with encrypted credentials.") JsonNode checkpoint) {}

  @Operation(operationId = "listStoredClusters", summary = "List the clusters that have checkpoints in the bucket",
      description = "Requires `ALTER` on the cluster.")
  @GetMapping
  StoredClusters list(RequestContext context) {
    CheckpointAdmin.Clusters found = checkpoints.clusters(context);
    return new StoredClusters(found.url(), found.clusterId(), found.clusters().stream()
        .map(one -> new StoredCluster(one.clusterId(), one.checkpointAt().toString())).toList());
  }

  @Operation(operationId = "readClusterCheckpoint", summary = "Get a cluster's newest intact checkpoint",
      description = "Requires `ALTER` on the cluster.")
  @ApiDoc(errors = ErrorResponse.NOT_FOUND)
  @GetMapping("/{source}/checkpoint")
  ClusterCheckpoint read(RequestContext context, HeldMemory memory, @PathVariable String source) {
    return new ClusterCheckpoint(checkpoints.newest(context, source, memory));
  }
}
