package io.ottla.cli.client;

import com.fasterxml.jackson.databind.JsonNode;

/** Users, API keys, access control entries, quotas and features over the REST API. */
public final class Security {
  private final ClusterClient client;

  public Security(ClusterClient client) {
    this.client = client;
  }

  /** The elements of a collection; {@code path} begins behind the cluster's. */
  public JsonNode list(String path) {
    return client.warned(ClusterClient.checked(client.read(client.cluster() + path, "*/*"))).json().path("data");
  }

  /** Makes a change; the answer may be empty. */
  public Reply change(String method, String path, Object body) {
    return ClusterClient.checked(client.write(method, client.cluster() + path, body));
  }
}
