package io.ottla.common.wire.admin;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.List;
import java.util.Objects;

/**
 * The request body of {@code POST /cluster/v1/resources/configs}. Sets or resets only the listed settings of one group
 * or one broker. Requires metadata level 4.
 */
public record AlterResourceConfigsRequest(ConfigResource.Type type, String name, List<Change> changes,
    boolean validateOnly) implements AdminRequest<AlterTopicConfigsResponse> {
  public AlterResourceConfigsRequest {
    Objects.requireNonNull(type, "type is missing");
    Objects.requireNonNull(name, "name is missing");
    changes = List.copyOf(changes);
  }
}
