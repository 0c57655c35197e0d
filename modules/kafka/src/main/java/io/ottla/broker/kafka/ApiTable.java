package io.ottla.broker.kafka;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.common.config.ConfigException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.jspecify.annotations.Nullable;

/** The APIs, versions and features that this broker serves. Thread-safe. */
final class ApiTable {
  private record Versions(int min, int max) {}

  private final List<KafkaApi.Family> families;
  private final Map<ApiKeys, KafkaApi> handlers = new EnumMap<>(ApiKeys.class);
  private final Map<ApiKeys, Versions> versions = new EnumMap<>(ApiKeys.class);

  /** @param caps the value of {@code kafka.api.max.versions} */
  ApiTable(List<KafkaApi.Family> families, List<String> caps) {
    this.families = families;
    versions.put(ApiKeys.API_VERSIONS, new Versions(0, 4));
    versions.put(ApiKeys.SASL_HANDSHAKE, new Versions(0, 1));
    versions.put(ApiKeys.SASL_AUTHENTICATE, new Versions(0, 2));
    for (KafkaApi api : families.stream().flatMap(family -> family.apis().stream()).toList()) {
      if (versions.put(api.key(), new Versions(api.minVersion(), api.maxVersion())) != null) {
        throw new IllegalStateException("the Kafka API " + api.key().name + " has two handlers");
      }
      handlers.put(api.key(), api);
    }
    caps.forEach(this::cap);
  }

  private void cap(String entry) {
    String[] parts = entry.split(":", -1);
    String setting = "kafka.api.max.versions=" + entry;
    ApiKeys key = versions.keySet().stream().filter(one -> one.name.equalsIgnoreCase(parts[0])).findFirst()
        .orElseThrow(() -> new ConfigException(setting + " names no API of this broker; use one of "
            + versions.keySet().stream().map(one -> one.name).toList()));
    Versions offered = Objects.requireNonNull(versions.get(key));
    int max = Integer.parseInt(parts[1]);
    if (max < offered.min()) {
      throw new ConfigException(setting + " is below the lowest supported version; use at least " + offered.min());
    }
    versions.put(key, new Versions(offered.min(), Math.min(max, offered.max())));
  }

  boolean offers(ApiKeys key, short version) {
    Versions offered = versions.get(key);
    return offered != null && offered.min() <= version && version <= offered.max();
  }

  private boolean offers(KafkaApi.Feature feature) {
    return feature.requires().entrySet().stream().allMatch(api -> offers(api.getKey(), api.getValue().shortValue()));
  }

  /** Returns the API's handler, or null for ApiVersions and SASL, which the connection handles itself. */
  @Nullable
  KafkaApi handler(ApiKeys key) {
    return handlers.get(key);
  }

  /** Returns the ApiVersions response. Produce is listed from version 0, or librdkafka would not compress batches. */
  ApiVersionsResponse response(Errors error) {
    ApiVersionsResponseData data = new ApiVersionsResponseData().setErrorCode(error.code());
    versions.forEach((key, offered) -> data.apiKeys().add(new ApiVersion().setApiKey(key.id)
        .setMinVersion((short) (key == ApiKeys.PRODUCE ? 0 : offered.min())).setMaxVersion((short) offered.max())));
    families.stream().flatMap(family -> family.features().stream()).filter(this::offers).forEach(feature -> {
      data.supportedFeatures().add(new SupportedFeatureKey().setName(feature.name()).setMinVersion(feature.level())
          .setMaxVersion(feature.level()));
      data.finalizedFeatures().add(new FinalizedFeatureKey().setName(feature.name()).setMinVersionLevel(feature.level())
          .setMaxVersionLevel(feature.level()));
      // Clients use the features with the highest epoch. Features only grow, and so does the sum of their levels.
      data.setFinalizedFeaturesEpoch(Math.max(0, data.finalizedFeaturesEpoch()) + feature.level());
    });
    return new ApiVersionsResponse(data);
  }
}
