package io.ottla.controller.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.controller.raft.EntryType;
import io.ottla.controller.raft.HardState;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.RaftIdentity;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.storage.ControllerDirectory;
import io.ottla.controller.storage.MetadataCopies;
import io.ottla.controller.storage.MetadataCopy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryToolTest {
  private static final long NOW_SECONDS = 1_800_000_000;
  private static final String ACCEPT = "--i-accept-loss";
  private static final String IGNORE_RUNNING = "--ignore-running-nodes";

  @TempDir
  Path root;

  private Set<String> respondingHosts = Set.of();

  private record Outcome(int exitCode, String out, String err) {}

  /** Returns the entries of a cluster at level 3 that registers a broker and then creates topics. */
  private static List<List<MetadataRecord>> history(int topics) {
    UUID directory = new UUID(3, 3);
    List<List<MetadataRecord>> entries = new ArrayList<>();
    entries.add(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, 3),
        new MetadataRecord.RegisterBroker(101, new UUID(2, 2), List.of(directory),
            List.of(new Endpoint(Endpoint.INTERNAL, "broker", 1)), null, MetadataLevel.FEATURES),
        MetadataRecord.BrokerChange.unfence(101, 1)));
    for (int topic = 0; topic < topics; topic++) {
      UUID id = new UUID(4, topic);
      entries.add(List.of(new MetadataRecord.TopicRecord(id, "t" + topic), new MetadataRecord.PartitionRecord(id, 0,
          PartitionState.created(List.of(101), List.of(101), List.of(directory)))));
    }
    return entries;
  }

  private static ControllerDirectory open(Path path, int nodeId) {
    return ControllerDirectory.open(path, nodeId, null, 1 << 20, NodeFaults.OFF);
  }

  private Path controller(String clusterId, int nodeId, int topics) {
    Path path = root.resolve("controller-" + nodeId).resolve("metadata");
    ReplicaKey self = new ReplicaKey(nodeId, new UUID(1, nodeId));
    try (ControllerDirectory disk = open(path, nodeId)) {
      disk.storeFormed(new RaftIdentity(clusterId, self, new VoterSet(List.of(new Voter(self, "old", 1)))));
      disk.quorumState().store(new HardState(1, null));
      for (List<MetadataRecord> records : history(topics)) {
        disk.openLog().append(
            List.of(new LogEntry(disk.openLog().lastIndex() + 1, 1, EntryType.DATA, MetadataJson.encode(records))));
      }
      disk.openLog().flush();
    }
    return path;
  }

  private Path broker(String clusterId, int topics) throws IOException {
    MetadataImage image = MetadataImage.EMPTY;
    for (List<MetadataRecord> records : history(topics)) {
      image = MetadataDelta.apply(image, image.index() + 1, 1, records);
    }
    Path partitions = Files.createDirectories(root.resolve("broker").resolve("partitions"));
    Files.createFile(partitions.resolve(".lock"));
    try (OutputStream out = Files.newOutputStream(partitions.resolve(ImageFile.NAME))) {
      new ImageFile(clusterId, image, null).write(out);
    }
    return root.resolve("broker");
  }

  private Outcome run(Object... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exitCode = new RecoveryTool(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), NOW_SECONDS,
        new NodeProbe(node -> respondingHosts.contains(node.host())))
        .run(Arrays.stream(arguments).map(String::valueOf).toList());
    return new Outcome(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Runs a command that must leave every file unchanged. */
  private Outcome runUnchanged(int exitCode, Object... arguments) throws IOException {
    Map<Path, String> before = files(root);
    Outcome outcome = run(arguments);
    assertThat(outcome.exitCode()).as("%s", outcome).isEqualTo(exitCode);
    assertThat(files(root)).isEqualTo(before);
    return outcome;
  }

  private static Map<Path, String> files(Path directory) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.toList()) {
        boolean hasContent = Files.isRegularFile(path) && !path.endsWith(".lock");
        files.put(directory.relativize(path), hasContent ? HexFormat.of().formatHex(Files.readAllBytes(path)) : "");
      }
    }
    return files;
  }

  private static void assertRecovered(Path directory, int nodeId, int topics) {
    MetadataCopy copy = MetadataCopies.read(directory);
    assertThat(copy.controllerId()).isEqualTo(nodeId);
    assertThat(copy.corruption()).isNull();
    assertThat(copy.recoveryEpoch()).isEqualTo(NOW_SECONDS);
    assertThat(copy.image().level()).isEqualTo(MetadataLevel.RELEASE_0_4);
    assertThat(copy.image().topics()).hasSize(topics).allMatch(topic -> topic.partitions().getFirst().awaitsReports());
    try (ControllerDirectory disk = open(directory, nodeId)) {
      assertThat(disk.snapshots().newest().orElseThrow().voters().voters()).extracting(Voter::key)
          .containsExactly(disk.formed().orElseThrow().self());
    }
  }

  @Test
  void inspectNamesTheNewestCopy() throws IOException {
    Path controller = controller("c", 1, 1);
    Path broker = broker("c", 2);
    assertThat(runUnchanged(0, "inspect", root.resolve("controller-1"), broker).out())
        .containsPattern(controller + " +controller 1 +c +0 +1 +2 +1\n")
        .endsWith("Newest: " + broker.resolve("partitions/metadata-image") + "\n");
    Path equal = controller("c", 2, 2);
    assertThat(runUnchanged(0, "inspect", broker, equal, controller).out()).endsWith("Newest: " + equal + "\n");
  }

  @Test
  void aControllerThatLacksCommittedChangesRanksLastDespiteItsHigherTerm() throws IOException {
    Path controller = controller("c", 1, 1);
    try (ControllerDirectory disk = open(controller, 1)) {
      disk.quorumState().store(new HardState(2, null));
      disk.openLog().append(List.of(new LogEntry(3, 2, EntryType.DATA,
          MetadataJson.encode(List.of(LostHistory.recordOfMark(101, new EntryId(0, 1, 3, null)))))));
      disk.openLog().flush();
    }
    Path broker = broker("c", 2);
    Outcome outcome = runUnchanged(0, "inspect", controller, broker);
    assertThat(outcome.out()).endsWith("Newest: " + broker.resolve("partitions/metadata-image") + "\n");
    assertThat(outcome.err()).contains(controller + " lacks committed changes");
    assertThat(runUnchanged(4, "recover", "--from", controller, ACCEPT).err()).contains("--ignore-newer-copies");

    assertThat(run("recover", "--from", controller, ACCEPT, "--ignore-newer-copies").exitCode()).isZero();
    assertThat(LostHistory.isMarked(MetadataCopies.read(controller).image())).isFalse();
  }

  @Test
  void inspectSkipsLostAndCorruptCopiesButReportsThem() throws IOException {
    Path image = broker("c", 2).resolve("partitions/metadata-image");
    Files.writeString(image, Files.readString(image).replace("t1", "t9"));
    Path controller = controller("c", 1, 1);
    Outcome outcome = runUnchanged(8, "inspect", root.resolve("lost"), image, controller);
    assertThat(outcome.err()).contains("lost does not exist", "metadata-image cannot be read");
    assertThat(outcome.out()).endsWith("Newest: " + controller + "\n");
  }

  @Test
  void planChangesNothing() throws IOException {
    Outcome outcome = runUnchanged(0, "recover", "--from", controller("c", 1, 1));
    assertThat(outcome.out()).contains("Make controller 1 the only voter", "from 3 to 5", "Nothing was changed");
    assertThat(outcome.err()).contains("revoked", "--finish");
    runUnchanged(0, "recover", "--from", broker("c", 1), "--to", root.resolve("new"), "--node-id", 2);
  }

  @Test
  void recoveryInPlaceKeepsACopyOfTheDirectory() throws IOException {
    Path directory = controller("c", 1, 2);
    Map<Path, String> before = files(directory);
    before.remove(Path.of(".lock"));
    assertThat(run("recover", "--from", directory, ACCEPT).exitCode()).isZero();
    assertThat(files(directory.resolve("before-recovery-" + NOW_SECONDS))).isEqualTo(before);
    assertRecovered(directory, 1, 2);
  }

  @Test
  void brokersImageRecoversIntoANewDirectoryOrOverAnOlderOne() throws IOException {
    Path broker = broker("c", 3);
    assertThat(runUnchanged(2, "recover", "--from", broker, ACCEPT).err()).contains("--to");
    for (Path target : List.of(root.resolve("new/metadata"), controller("c", 7, 1))) {
      assertThat(run("recover", "--from", broker, "--to", target, "--node-id", 7, ACCEPT).exitCode()).isZero();
      assertRecovered(target, 7, 3);
    }
  }

  @Test
  void interruptedRecoveryIsRepeatedFromItsCopy() throws IOException {
    Path directory = controller("c", 1, 2);
    run("recover", "--from", directory, ACCEPT);
    Files.writeString(directory.resolve("recovery-unfinished"), "before-recovery-" + NOW_SECONDS);
    Files.delete(directory.resolve("meta.properties"));
    assertThat(run("recover", "--from", directory, ACCEPT).exitCode()).isZero();
    assertRecovered(directory, 1, 2);
  }

  @Test
  void quarantinedDirectoryThatLostItsVoteCanBeRecovered() throws IOException {
    Path directory = controller("c", 1, 2);
    Files.delete(directory.resolve("quorum-state"));
    assertThat(run("recover", "--from", directory, ACCEPT).exitCode()).isZero();
    assertRecovered(directory, 1, 2);
  }

  @Test
  void wrongDirectoriesAreRejected() throws IOException {
    Path source = controller("c", 1, 1);
    Path broker = broker("c", 1);
    assertThat(runUnchanged(3, "recover", "--from", root, ACCEPT).err()).contains("contains no copy");
    assertThat(runUnchanged(4, "recover", "--from", source, "--to", broker, "--node-id", 1, ACCEPT).err())
        .contains("not a controller's directory");
    assertThat(runUnchanged(4, "recover", "--from", broker, "--to", source, "--node-id", 2, ACCEPT).err())
        .contains("belongs to controller 1, not 2");
    Path newer = controller("c", 2, 5);
    assertThat(runUnchanged(4, "recover", "--from", source, "--to", newer, "--node-id", 2, ACCEPT).err())
        .contains("has newer metadata");
  }

  @Test
  void mixedClustersAreRejected() throws IOException {
    Path own = broker("c", 2);
    Path foreign = controller("other", 1, 1);
    assertThat(runUnchanged(4, "inspect", own, foreign).out()).isEmpty();
    assertThat(runUnchanged(4, "recover", "--from", own, "--to", foreign, "--node-id", 1, ACCEPT).err())
        .contains("belongs to cluster other");
  }

  @Test
  void runningNodesAreRejected() throws IOException {
    Path controller = controller("c", 1, 1);
    Path broker = broker("c", 2);
    try (ControllerDirectory _ = open(controller, 1)) {
      assertThat(runUnchanged(4, "recover", "--from", controller, ACCEPT).err()).contains("in use by a running node");
      runUnchanged(4, "recover", "--from", broker, "--to", controller, "--node-id", 1, ACCEPT);
      runUnchanged(4, "inspect", broker, controller);
    }
    try (FileChannel lock = FileChannel.open(broker.resolve("partitions/.lock"), StandardOpenOption.WRITE);
        var _ = lock.lock()) {
      runUnchanged(4, "recover", "--from", broker.resolve("partitions/metadata-image"), "--to", controller,
          "--node-id", 1, ACCEPT);
    }
  }

  @Test
  void inspectPrefersAKeptCopyToARecoveryFromAnOlderOne() throws IOException {
    Path controller = controller("c", 1, 1);
    Path broker = broker("c", 2);
    Path kept = broker.resolve("partitions/metadata-image.before-recovery-" + NOW_SECONDS);
    Files.move(broker.resolve("partitions/metadata-image"), kept);
    run("recover", "--from", controller, ACCEPT);

    assertThat(runUnchanged(0, "inspect", controller, broker).out()).endsWith("Newest: " + kept + "\n");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(run("recover", "--from", kept, "--to", controller, "--node-id", 1, ACCEPT).exitCode()).isZero();
      assertRecovered(controller, 1, 2);
    }
  }

  @Test
  void aNodeOfTheCopyThatRespondsPreventsTheRecovery() throws IOException {
    Path directory = controller("c", 1, 1);
    Path broker = broker("c", 1);
    respondingHosts = Set.of("old", "broker");
    assertThat(runUnchanged(4, "recover", "--from", directory, ACCEPT, "--ignore-newer-copies").err())
        .contains("controller 1 at old:1, broker 101 at broker:1.", IGNORE_RUNNING);
    assertThat(runUnchanged(4, "recover", "--from", broker, "--to", root.resolve("new"), "--node-id", 2, ACCEPT).err())
        .contains("respond: broker 101 at broker:1.");
    assertThat(runUnchanged(0, "recover", "--from", directory).err()).contains("Warning: these nodes still respond");
    assertThat(run("recover", "--from", directory, ACCEPT, IGNORE_RUNNING).exitCode()).isZero();
    assertRecovered(directory, 1, 1);
  }

  @Test
  void theProbeConnectsToTheNewestVotersOfTheLog() throws IOException {
    Path directory = root.resolve("metadata");
    ReplicaKey self = new ReplicaKey(1, new UUID(1, 1));
    try (ServerSocket former = listen(); ServerSocket added = listen()) {
      try (ControllerDirectory disk = open(directory, 1)) {
        disk.storeFormed(
            new RaftIdentity("c", self, new VoterSet(List.of(new Voter(self, "127.0.0.1", former.getLocalPort())))));
        disk.quorumState().store(new HardState(1, null));
        Voter next = new Voter(new ReplicaKey(2, new UUID(1, 2)), "127.0.0.1", added.getLocalPort());
        disk.openLog().append(List.of(new LogEntry(1, 1, EntryType.VOTER_SET, new VoterSet(List.of(next)).encode())));
        disk.openLog().flush();
      }
      assertThat(NodeProbe.overTcp().running(MetadataCopies.read(directory)))
          .containsExactly(new NodeProbe.Node("controller 2", "127.0.0.1", added.getLocalPort()));
    }
    assertThat(NodeProbe.overTcp().running(MetadataCopies.read(directory))).isEmpty();
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  }

  @Test
  void aRunningControllerWithNewerMetadataPreventsTheRecoveryWithoutBothOptions() throws IOException {
    Path directory = controller("c", 1, 1);
    assertThat(runUnchanged(4, "recover", "--from", directory, ACCEPT, IGNORE_RUNNING, "--running", "2,3,c",
        "--running", "3,9,c").err())
        .contains("controller 3 is running", "(index 9)", "(index 2)", "--ignore-newer-copies");
    assertThat(runUnchanged(0, "recover", "--from", directory, IGNORE_RUNNING, "--running", "2,3,c").err())
        .contains("Warning: controller 2 is running");
    assertThat(run("recover", "--from", directory, ACCEPT, IGNORE_RUNNING, "--running", "2,3,c",
        "--ignore-newer-copies").exitCode()).isZero();
    assertRecovered(directory, 1, 1);
  }

  @Test
  void aRunningControllerPreventsOnlyTheRecoveryOfItsOwnCluster() throws IOException {
    Path directory = controller("c", 1, 1);
    assertThat(runUnchanged(4, "recover", "--from", directory, ACCEPT, "--running", "2,2,c").err())
        .contains("respond: controller 2.");
    assertThat(run("recover", "--from", directory, ACCEPT, "--running", "3,9,other").exitCode()).isZero();
    assertRecovered(directory, 1, 1);
  }

  @Test
  void aSecondRecoveryInPlaceKeepsTheOriginalFilesAndAllTopics() throws IOException {
    Path directory = controller("c", 1, 2);
    run("recover", "--from", directory, ACCEPT);
    Map<Path, String> original = files(directory.resolve("before-recovery-" + NOW_SECONDS));

    assertThat(run("recover", "--from", directory, ACCEPT).exitCode()).isZero();
    assertThat(files(directory.resolve("before-recovery-" + NOW_SECONDS))).isEqualTo(original);
    MetadataCopy copy = MetadataCopies.read(directory);
    assertThat(copy.recoveryEpoch()).isGreaterThan(NOW_SECONDS);
    assertThat(copy.image().topics()).hasSize(2);
  }
}
