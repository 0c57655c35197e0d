package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.urlEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class StorageCommandTest {
  private static final String STORAGE = StubbedServer.CLUSTER + "/storage";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome run(String line) {
    return SERVER.run(new Cli(home), ("storage " + line).split(" "));
  }

  @Test
  void theStatusNamesTheBucketsErrorsAndTheTopicsThatItLacks() {
    SERVER.stubFor(get(urlPathEqualTo(STORAGE)).willReturn(okJson("""
        {"is_enabled":true,"problems":[],"checkpoint_age_ms":61500,"pending_deletions":0,
        "positions_age_ms":900000,"positions_held_by":"cold-0",
        "sources":[{"cluster_id":"lost","is_adopted":false}],
        "brokers":[{"broker_id":1,"bucket_state":"DENIED","errors":["Unknown key."]},
        {"broker_id":2,"bucket_state":"NO_BUCKET","errors":[]}],
        "topics":[{"topic_name":"cold","mode":"TIERED","state":"NO_LEADER","local_bytes":null,"remote_bytes":31457280,
        "upload_lag_ms":9000,"last_error":"No upload.","partitions":[{"partition_id":0,"leader_id":1,"state":"ACTIVE",
        "remote_start_offset":3,"remote_end_offset":40,"local_start_offset":30,"last_stable_offset":50}]},
        {"topic_name":"hot","mode":"LOCAL"}]}""")));
    assertThat(run("status").out()).contains("wrong credentials", "the bucket does not exist", "broker 1: Unknown key.",
        "checkpoint: 61s old", "lost (not adopted)", "topic cold: No upload.", "creates them empty: hot")
        .contains("for a restore: 900s old; newer ones await the upload of cold-0")
        .containsPattern("cold +tiered +no leader +- +30.0 MiB +9s");
    assertThat(run("status cold").out()).containsPattern("0 +1 +active +3 +40 +30 +50");
  }

  @Test
  void anIncompleteSyncFailsWithItsCauses() {
    SERVER.stubFor(post(urlEqualTo(STORAGE + "/sync?timeout_ms=600000")).willReturn(noContent()));
    SERVER.stubFor(post(urlEqualTo(STORAGE + "/sync?timeout_ms=5000"))
        .willReturn(jsonResponse("{\"error_code\":50302,\"message\":\"Partition t-0 has no leader.\"}", 503)));
    assertThat(run("sync").exitCode()).isEqualTo(ExitCode.OK);
    Outcome failed = run("sync --max-wait 5s");
    assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.err()).contains("t-0 has no leader");
    assertThat(run("sync --max-wait 2h").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aRejectedAdoptionCanBeForced() {
    SERVER.stubFor(post(urlEqualTo(STORAGE + "/sources/live/adopt"))
        .willReturn(jsonResponse("{\"error_code\":40901,\"message\":\"That cluster may still run.\"}", 409)));
    SERVER.stubFor(post(urlEqualTo(STORAGE + "/sources/live/adopt?force=true")).willReturn(noContent()));

    assertThat(run("adopt live").exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(run("adopt live --force").exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void anAdoptionNamesItsSource() {
    SERVER.stubFor(post(urlPathEqualTo(STORAGE + "/sources/lost/adopt")).willReturn(noContent()));
    assertThat(run("adopt lost").out()).contains("adopted the objects of cluster lost");
  }
}
