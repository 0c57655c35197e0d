package io.ottla.broker.kafka;

import io.ottla.broker.kafka.api.KafkaApi;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.jspecify.annotations.Nullable;

/** The APIs and versions that this broker serves. */
final class ApiTable {
  static final short API_VERSIONS_MAX = 4;
  private final Map<ApiKeys, KafkaApi> apis = new EnumMap<>(ApiKeys.class);

  ApiTable(List<KafkaApi.Family> families) {
    families.forEach(family -> family.apis().forEach(api -> apis.put(api.key(), api)));
  }

  @Nullable
  KafkaApi find(ApiKeys key, short version) {
    KafkaApi api = apis.get(key);
    return api == null || version < api.minVersion() || version > api.maxVersion() ? null : api;
  }

  ApiVersionsResponse response(Errors error) {
    ApiVersionsResponseData data = new ApiVersionsResponseData().setErrorCode(error.code());
    data.apiKeys().add(new ApiVersion().setApiKey(ApiKeys.API_VERSIONS.id).setMaxVersion(API_VERSIONS_MAX));
    apis.values().forEach(api -> data.apiKeys().add(new ApiVersion().setApiKey(api.key().id)
        .setMinVersion(api.key() == ApiKeys.PRODUCE ? 0 : api.minVersion()).setMaxVersion(api.maxVersion())));
    return new ApiVersionsResponse(data);
  }
}
