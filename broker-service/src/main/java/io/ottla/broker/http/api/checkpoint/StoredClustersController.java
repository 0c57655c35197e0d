package io.ottla.broker.http.api.checkpoint;

import io.ottla.broker.checkpoint.CheckpointAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;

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
      @Schema(description = "The time of the newest checkpoint, in ISO 8601.") String checkpointAt,
      @Schema(description = "Whether its restore into this cluster has run to its end.") boolean isRestored) {}

  @ApiDoc(example = "{'url':'s3://logs/prod','cluster_id':'c2',"
      + "'clusters':[{'cluster_id':'c1','checkpoint_at':'2026-01-05T10:00:00Z','is_restored':false}]}")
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
        .map(one -> new StoredCluster(one.clusterId(), one.checkpointAt().toString(), one.restored())).toList());
  }

  @Operation(operationId = "readClusterCheckpoint", summary = "Get a cluster's newest intact checkpoint",
      description = "Requires `ALTER` on the cluster.")
  @ApiDoc(errors = ErrorResponse.NOT_FOUND)
  @GetMapping("/{source}/checkpoint")
  ClusterCheckpoint read(RequestContext context, HeldMemory memory, @PathVariable String source) {
    return new ClusterCheckpoint(checkpoints.newest(context, source, memory));
  }

  @Operation(operationId = "completeRestore", summary = "Record that the restore of a cluster has run to its end",
      description = "A repeated `ottla restore` then undoes no later deletion. Requires `ALTER` on the cluster.")
  @ApiResponse(responseCode = "204", description = "The completion is recorded.")
  @ApiDoc(errors = ErrorResponse.CONFLICT)
  @PostMapping("/{source}/restored")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void complete(RequestContext context, @PathVariable String source) {
    checkpoints.completeRestore(context, source);
  }
}
