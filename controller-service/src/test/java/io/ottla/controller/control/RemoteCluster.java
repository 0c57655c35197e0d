package io.ottla.controller.control;

import static io.ottla.common.wire.admin.CommitRemoteLogsRequest.Type.MANIFEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link TestCluster} whose brokers 1 and 2 have a bucket. Settings are written as {@code name=value}. */
final class RemoteCluster {
  static final String TIERED = "remote.storage.enable=true";
  static final String COMPACT = "cleanup.policy=compact";
  static final String COPIED = "remote.backup.enable=true";

  final TestCluster cluster = new TestCluster();

  RemoteCluster() {
    join(1, "s3://bucket");
    join(2, "s3://bucket");
  }

  void join(int id, @Nullable String url) {
    RegisterBrokerCommand plain = cluster.registration(id);
    cluster.register(new RegisterBrokerCommand(plain.clusterId(), id, plain.incarnationId(), plain.directoryIds(),
        plain.endpoints(), null, BucketIdentity.announce(plain.features(), url), plain.previousBrokerEpoch(),
        plain.restartClass(), plain.durability()));
    cluster.beat(id);
    cluster.periodicTasks();
  }

  MetadataImage image() {
    return cluster.image();
  }

  <R extends AdminResponse> R send(AdminRequest<R> request) {
    return switch (cluster.run(cluster.control.administer(request)).result()) {
      case Decision.Accepted<R>(R value) -> value;
      case Decision.Rejected<R>(ErrorCode code, String message) -> throw code.exception(message);
    };
  }

  /** Returns the request for a topic with two partitions, which broker 1 leads. */
  static CreateTopicRequest topic(String name, String... settings) {
    return new CreateTopicRequest(name, null, null, Map.of(0, List.of(1, 2), 1, List.of(1, 2)),
        changes(settings).stream().collect(Collectors.toMap(Change::name, Change::value)), false);
  }

  UUID create(String name, String... settings) {
    return Objects.requireNonNull(send(topic(name, settings)).topicId());
  }

  /** A name without a value resets the setting. */
  void alter(String name, String... settings) {
    send(new AlterTopicConfigsRequest(name, changes(settings), false));
  }

  void alterCluster(String... settings) {
    send(new AlterClusterConfigsRequest(changes(settings), false));
  }

  private static List<Change> changes(String... settings) {
    return Stream.of(settings).map(one -> one.split("=", 2))
        .map(parts -> new Change(parts[0], parts.length == 1 ? null : parts[1])).toList();
  }

  RemoteTopic remote(UUID id) {
    return Objects.requireNonNull(image().remote().topic(id));
  }

  RemoteLog log(UUID id, @Nullable String manifest, long start, long end) {
    return new RemoteLog(remote(id).generation(), manifest, start, end, 0, 100);
  }

  /** Returns a commit for partition 0 in its current leader epoch. */
  Commit commitOf(UUID id, CommitRemoteLogsRequest.Type type, @Nullable String previous, RemoteLog log) {
    return new Commit(id, 0, cluster.partition(id, 0).leaderEpoch(), previous, log, type);
  }

  /** Returns the error of each commit, or "ok". */
  List<String> commit(int broker, Commit... commits) {
    return send(new CommitRemoteLogsRequest(broker, cluster.broker(broker).brokerEpoch(), List.of(commits))).results()
        .stream().map(result -> Objects.toString(result.error(), "ok")).toList();
  }

  String upload(UUID id, @Nullable String previous, String manifest, long start, long end) {
    return commit(1, commitOf(id, MANIFEST, previous, log(id, manifest, start, end))).getFirst();
  }

  void assertSurvivesSnapshot() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(image(), bytes);
    assertThat(ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), image().index(), image().term())
        .remote()).isEqualTo(image().remote()).isEqualTo(cluster.replayed().remote());
  }
}
