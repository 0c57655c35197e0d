package io.ottla.controller.control;

import static io.ottla.common.metadata.ConfigResource.Type.BROKER;
import static io.ottla.common.metadata.ConfigResource.Type.CLUSTER;
import static io.ottla.common.metadata.ConfigResource.Type.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResourceConfigControlTest {
  private static final String SESSION = GroupConfigs.SESSION_TIMEOUT.name();
  private static final String HEARTBEAT = GroupConfigs.HEARTBEAT_INTERVAL.name();

  private final TestCluster cluster =
      new TestCluster(Map.of(ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, "20000"));

  private Optional<ErrorCode> alter(ConfigResource.Type type, String name, String key, @Nullable String value) {
    var request = new AlterResourceConfigsRequest(type, name, List.of(new Change(key, value)), false);
    return cluster.run(cluster.control.administer(request)).error();
  }

  @Test
  void aSettingIsStoredInCanonicalForm() {
    assertThat(alter(GROUP, "g", SESSION, " 5e4")).isEmpty();
    assertThat(cluster.replayed().configs(ConfigResource.group("g"))).isEqualTo(Map.of(SESSION, "50000"));
  }

  @Test
  void aHeartbeatIntervalThatWouldBeCappedIsRejected() {
    assertThat(alter(GROUP, "g", HEARTBEAT, "7000")).contains(ErrorCode.INVALID_CONFIG);
    assertThat(alter(GROUP, "g", SESSION, "45000")).isEmpty();
    assertThat(alter(GROUP, "g", HEARTBEAT, "7000")).isEmpty();
    assertThat(alter(GROUP, "g", SESSION, null)).contains(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void atTheLimitOnlyTheGroupsThatHaveSettingsCanChangeThem() {
    cluster.append(IntStream.range(0, GroupConfigs.MAX_GROUPS)
        .<MetadataRecord>mapToObj(number -> new ConfigRecord(ConfigResource.group("g" + number), SESSION, "50000"))
        .toList());

    assertThat(alter(GROUP, "new", SESSION, "50000")).contains(ErrorCode.INVALID_CONFIG);
    assertThat(alter(GROUP, "g0", SESSION, "60000")).isEmpty();
    assertThat(alter(GROUP, "g0", SESSION, null)).isEmpty();
    assertThat(alter(GROUP, "new", SESSION, "50000")).isEmpty();
  }

  @Test
  void theRequestCannotChangeOtherResourcesOrStartADecommissioning() {
    assertThat(alter(CLUSTER, "", SESSION, "50000")).contains(ErrorCode.INVALID_REQUEST);
    assertThat(alter(BROKER, "1", BrokerConfigs.DECOMMISSION, "true")).contains(ErrorCode.INVALID_CONFIG);
  }

  /** During a rolling upgrade, brokers and controllers of different versions exchange this request. */
  @Test
  void theRequestHasItsReleasedForm() throws IOException {
    var request = new AlterResourceConfigsRequest(GROUP, "g", List.of(new Change(SESSION, "50000")), true);
    String json = """
        {"type":"GROUP","name":"g","changes":[{"name":"consumer.session.timeout.ms","value":"50000"}],\
        "validateOnly":true}""";

    assertThat(AdminCall.of(request).path()).isEqualTo("/cluster/v1/resources/configs");
    assertThat(new String(WireJson.write(request), UTF_8)).isEqualTo(json);
    assertThat(WireJson.read(json.getBytes(UTF_8), AlterResourceConfigsRequest.class)).isEqualTo(request);
  }
}
