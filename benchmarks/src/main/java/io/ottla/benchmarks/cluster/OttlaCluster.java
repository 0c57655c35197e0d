package io.ottla.benchmarks.cluster;

import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.Installation;
import io.ottla.cli.local.KafkaPorts;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.NodeProcess;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.Ports;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An Ottla cluster whose nodes have the command lines of {@code ottla up}. */
public final class OttlaCluster extends Cluster {
  private LocalCluster local;
  private final List<String> flags;
  private final Distribution distribution;
  private List<String> brokerFlags = List.of();

  private OttlaCluster(String name, Path root, DataDirectory directory, ClusterSpec spec, List<String> flags) {
    super(name, spec.kafkaPorts().values(),
        spec.nodes().stream().filter(node -> !node.app().isBroker()).map(NodeSpec::id).toList(),
        spec.brokers().stream().map(NodeSpec::id).toList());
    this.local = new LocalCluster(directory, spec);
    this.flags = flags;
    this.distribution = new Distribution(new Installation(root), Processes.JAVA);
    spec.nodes().forEach(node -> distribution.unpacked(node.app())); // Unpacking does not count as start-up time.
  }

  /**
   * Prepares a cluster without starting it.
   *
   * @param root the checkout whose packaged services are run
   * @param flags JVM flags that override the default flags
   */
  public static OttlaCluster create(String name, Path root, Path data, ClusterSpec layout, List<String> flags) {
    Ports.requireFree(layout.nodes());
    ClusterSpec spec = KafkaPorts.assign(layout, _ -> false, Ports::isFree);
    DataDirectory directory = new DataDirectory(data);
    directory.store(spec);
    return new OttlaCluster(name, root, directory, spec, flags);
  }

  /** Makes the nodes sign their requests to each other, as in a cluster of {@code ottla up}. Call before the start. */
  public OttlaCluster withSecrets() {
    local.directory().createSecrets();
    return this;
  }

  /** Sets JVM flags that only the brokers get, and that override all others. Call before the start. */
  public OttlaCluster withBrokerFlags(List<String> added) {
    brokerFlags = added;
    return this;
  }

  public ClusterSpec spec() {
    return local.spec();
  }

  public NodeSpec node(int id) {
    return spec().node(id).orElseThrow();
  }

  /** Returns the HTTP URLs of the brokers. */
  public List<URI> urls() {
    return spec().clientUrls();
  }

  @Override
  void configureTls(Tls tls) {
    local = new LocalCluster(local.directory(), spec().withSettings(tls.ottlaSettings()));
    local.directory().store(spec());
  }

  @Override
  ProcessHandle spawn(int nodeId, List<String> launcher) {
    NodeSpec node = node(nodeId);
    NodeProcess process = local.process(node);
    List<String> all = node.app().isBroker() ? Stream.concat(flags.stream(), brokerFlags.stream()).toList() : flags;
    List<String> command = new ArrayList<>(launcher);
    command.addAll(new NodeCommandLine(Processes.JAVA).of(local.directory(), spec(), node,
        distribution.unpacked(node.app()), process.marker(), all));
    return process.start(command);
  }

  @Override
  public Path nodeData(int nodeId) {
    return local.directory().nodeData(node(nodeId));
  }

  @Override
  public void awaitReady() throws InterruptedException {
    awaitReady(spec().nodes());
  }

  public void awaitReady(List<NodeSpec> nodes) throws InterruptedException {
    local.awaitReady(nodes, Wait.TIMEOUT, LocalCluster.Listener.SILENT);
  }

  @Override
  public int internalPort(int brokerId) {
    return node(brokerId).internalPort();
  }
}
