package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.ResourceConfigs;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.security.AclOperation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;

/** Serves ListConfigResources (KIP-1142). Only topics, brokers and groups have settings. */
public final class ConfigResourcesApi implements KafkaApi.Family {
  /** The estimated heap size of one resource in a response, without its name. */
  private static final int RESOURCE_BYTES = 100;

  private final AdminCalls calls;

  public ConfigResourcesApi(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(
        calls.api(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1, ListConfigResourcesRequest.class, ConfigResourcesApi::list));
  }

  private static ListConfigResourcesResponse list(KafkaCall call, AuthorizedAdmin cluster,
      ListConfigResourcesRequest request) {
    cluster.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
    Set<Byte> supported = request.supportedResourceTypes();
    List<Byte> requested = request.data().resourceTypes();
    if (!supported.containsAll(requested)) {
      return request.getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception());
    }
    Collection<Byte> types = requested.isEmpty() ? supported : requested;
    List<ListConfigResourcesResponseData.ConfigResource> resources = new ArrayList<>();
    if (types.contains(ConfigResource.Type.BROKER.id())) {
      add(call, resources, ConfigResource.Type.BROKER,
          MetadataApis.nodes(call, cluster.image()).keySet().stream().map(String::valueOf).toList());
    }
    if (types.contains(ConfigResource.Type.GROUP.id())) {
      add(call, resources, ConfigResource.Type.GROUP, new ResourceConfigs(cluster).groups());
    }
    if (types.contains(ConfigResource.Type.TOPIC.id())) {
      add(call, resources, ConfigResource.Type.TOPIC, new ResourceConfigs(cluster).topics());
    }
    return new ListConfigResourcesResponse(new ListConfigResourcesResponseData().setConfigResources(resources));
  }

  private static void add(KafkaCall call, List<ListConfigResourcesResponseData.ConfigResource> resources,
      ConfigResource.Type type, List<String> names) {
    ResponseMemory.chargeUpToAll(call, names.stream().mapToLong(name -> RESOURCE_BYTES + 2L * name.length()).sum());
    names.forEach(name -> resources
        .add(new ListConfigResourcesResponseData.ConfigResource().setResourceType(type.id()).setResourceName(name)));
  }
}
