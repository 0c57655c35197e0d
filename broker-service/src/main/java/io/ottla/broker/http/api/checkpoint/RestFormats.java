package io.ottla.broker.http.api.checkpoint;

import io.ottla.broker.checkpoint.ClusterStateSource;
import io.ottla.broker.http.api.queue.QueueResources;
import io.ottla.broker.http.api.registry.RegistryCopyController;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.registry.RegistryExport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Gives checkpoints the JSON that {@code ottla backup} receives from the REST API, so that one restore reads both. */
public final class RestFormats implements ClusterStateSource.Formats {
  private final ObjectMapper json;

  /** @param json the mapper of the REST API */
  public RestFormats(ObjectMapper json) {
    this.json = json;
  }

  @Override
  public ObjectNode queue(QueueAdmin.Described queue) {
    return json.valueToTree(QueueResources.description(queue));
  }

  @Override
  public ObjectNode page(AuthorizedQueues.Backup page) {
    return json.valueToTree(QueueResources.page(page));
  }

  @Override
  public JsonNode registry(RegistryExport export) {
    return json.valueToTree(RegistryCopyController.snapshot(export));
  }
}
