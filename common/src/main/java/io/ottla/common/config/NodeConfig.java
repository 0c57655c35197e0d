package io.ottla.common.config;

import io.ottla.common.metadata.settings.TopicConfigs;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.PositiveOrZero;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: one component after the other, each with its annotations
/**
 * All settings of a node: their names, defaults, constraints and meanings. {@link SettingsBinder} makes it from
 * Spring's environment; what is left open is completed here from the other settings, so that every reader sees the
 * value in force.
 *
 * @param hostName this host's name, published in place of 0.0.0.0; no setting
 */
@ConfigurationProperties
public record NodeConfig(
    @Name("process.roles") @DefaultValue
    @NotEmpty(message = "is missing; set it to controller, broker, or controller,broker")
    @Doc("Roles of this process: `controller`, `broker`, or `controller,broker`.") Set<Role> roles,
    @Name("node.id") @NotNull(message = "is missing; give every node its own number")
    @PositiveOrZero(message = "must be a whole number from 0 to 2147483647")
    @Doc("Unique id of this node, 0 to 2147483647, across controllers and brokers.") Integer nodeId,
    @Name("cluster.id")
    @Doc("Id of the cluster; made up at formation when empty, checked against the directory "
        + "afterwards.")
    @Nullable String clusterId,
    @Name("controller.quorum.initial.voters") @DefaultValue
    @Doc("Controllers that form the cluster, `id@host:port,...` with their INTERNAL addresses; used at "
        + "formation, and for where these controllers answer. A controller that is not among them, or "
        + "has none, joins their cluster.")
    List<QuorumMember> initialVoters,
    @Name("controller.quorum.bootstrap.servers") @DefaultValue
    @Doc("INTERNAL addresses of controllers, `host:port,...`; the initial voters when empty. A "
        + "controller with an empty directory forms no cluster before each of them has answered, and "
        + "joins theirs if they have one.")
    List<HostAndPort> bootstrap,
    @Name("listeners") @DefaultValue
    @Doc("Addresses to bind: `CLIENT://host:port` (brokers) and `INTERNAL://host:port`; ports 8082 and "
        + "9090 on all interfaces when empty. `STRIMZI://host:port`, `REDPANDA://...` and `CONFLUENT://...` "
        + "serve clients as well, each in its dialect.")
    List<Listener> listeners,
    @Name("advertised.listeners") @DefaultValue
    @Doc("Addresses others are told to use; the listeners when empty, with this host's name in place "
        + "of 0.0.0.0.")
    List<Listener> advertised,
    @Name("management.server.port") @DefaultValue("9091") @PositiveOrZero(message = NOT_A_PORT)
    @Max(value = 65_535, message = NOT_A_PORT)
    @Doc("Port of the management server (actuator).") int managementPort,
    @Name("management.server.address") @DefaultValue("0.0.0.0")
    @Doc("Address the management server binds.") String managementHost,
    @Name("log.dirs") @DefaultValue
    @Doc("Directories of the partition logs, on disks of their own, separated by commas; `log.dir` "
        + "when empty.")
    List<Path> logDirs,
    @Name("log.dir") @DefaultValue("data")
    @Doc("Directory of the partition logs of a node that has only one.") Path logDir,
    @Name("metadata.log.dir")
    @Doc("Directory of the metadata log (controllers); the folder `metadata` in the first log "
        + "directory when empty.")
    @Nullable Path metadataDir,
    @Valid @Name("") @DefaultValue MetadataLog metadataLog,
    @Valid @Name("") @DefaultValue BrokerSettings broker,
    @Valid @Name("") @DefaultValue QuorumTiming quorum,
    @Valid @Name("") @DefaultValue TopicDefaults topics,
    @Valid @Name("") @DefaultValue GroupDefaults groups,
    @Valid @Name("") @DefaultValue HttpLimits http,
    @Valid @Name("") @DefaultValue ClientSecurity security,
    @Valid @Name("") @DefaultValue ProxySettings proxies,
    @Name("http.api.dialect")
    @Doc("Which REST proxy the CLIENT listener imitates where the proxies differ: `confluent`, `strimzi` or "
        + "`redpanda`. If unset, the listener follows `confluent` with the exceptions listed under Dialects in the "
        + "REST API manual.")
    @Nullable Dialect dialect,
    @Name("http.cors.allowed.origins") @DefaultValue
    @Doc("Web pages from elsewhere that may call the REST API: `https://shop.example,...`, with `STRIMZI=https://...` "
        + "for those of one listener; none when empty.")
    List<AllowedOrigin> allowedOrigins,
    @Name("consumer.auto.offset.reset") @DefaultValue("latest")
    @Pattern(regexp = "latest|earliest|none", message = "must be latest, earliest or none")
    @Doc("Where a consumer begins that does not say it when it is created, and whose group has no offset: "
        + "`latest`, `earliest` or `none`.")
    String offsetReset,
    @Valid @Name("") @DefaultValue Secrets secrets,
    @Name("bootstrap.admin.password.file")
    @Doc("File with the password of the user `admin`, who may do everything and whom a new cluster begins with; the "
        + "same on all controllers. Has no effect on a cluster that exists.")
    @Nullable Path adminPasswordFile,
    @Name("faults.enabled") @DefaultValue("false")
    @Doc("For tests only: whether this node can be told on its internal listener to lose or delay "
        + "writes and calls. Refused without `--spring.profiles.active=test`.")
    boolean faults,
    @Name(HOST_NAME) @DefaultValue("localhost") String hostName) {
  private static final String NOT_A_PORT = "is not a port";
  private static final Set<String> LISTENERS = Set.of(Listener.CLIENT, Listener.INTERNAL, Dialect.CONFLUENT.name(),
      Dialect.STRIMZI.name(), Dialect.REDPANDA.name());
  private static final String COUNT = "must be between 1 and 2147483647";
  /** Property that holds what {@code hostName} is. */
  public static final String HOST_NAME = "host.name";

  /** Sizes of the metadata log and when it is replaced by a snapshot. */
  public record MetadataLog(
      @Name("metadata.log.segment.bytes") @DefaultValue("8388608") @Positive(message = COUNT)
      @Doc("Size at which a segment of the metadata log is closed and the next begun.") int segmentBytes,
      @Name("metadata.log.max.record.bytes.between.snapshots") @DefaultValue("20971520") @Positive(message = COUNT)
      @Doc("Bytes of metadata log after which a controller writes a snapshot.") int snapshotBytes,
      @Name("metadata.log.max.snapshot.interval.ms") @DefaultValue("3600000") @Positive(message = COUNT)
      @Doc("Milliseconds after which a controller writes a snapshot, if anything was committed since the "
          + "last one.")
      int snapshotMs,
      @Name("metadata.log.retained.entries") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("Entries of the metadata log kept although a snapshot includes them, for controllers that lag "
          + "a little.")
      int retainedEntries) {}

  /** Settings of the broker role and of broker sessions. */
  public record BrokerSettings(
      @Name("broker.rack")
      @Doc("Rack of this broker, for placement.") @Nullable String rack,
      @Name("durability") @DefaultValue("sync")
      @Doc("`sync`: forced to disk before an ack; `interval`: forced every `log.flush.interval.ms`; "
          + "`os`: left to the operating system. The same on all nodes.")
      Durability durability,
      @Name("log.flush.interval.ms") @DefaultValue("1000") @Positive(message = COUNT)
      @Doc("With `durability=interval`: milliseconds between forces.") int flushIntervalMs,
      @Name("broker.heartbeat.interval.ms") @DefaultValue("300") @Positive(message = COUNT)
      @Doc("Milliseconds between a broker's heartbeats to the active controller.") int heartbeatMs,
      @Name("broker.session.timeout.ms") @DefaultValue("3000") @Positive(message = COUNT)
      @Doc("A broker not heard of for this long is fenced, milliseconds.") int sessionMs,
      @Name("replica.lag.time.max.ms") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("A follower not caught up for this long leaves the ISR, milliseconds.") int replicaLagMs,
      @Name("replica.fetch.wait.max.ms") @DefaultValue("500") @Positive(message = COUNT)
      @Doc("How long a leader may hold a follower's fetch while nothing is there, milliseconds.") int fetchWaitMs,
      @Name("replica.fetch.max.bytes") @DefaultValue("8388608") @Positive(message = COUNT)
      @Doc("Bytes of one partition in one answer to a follower.") int fetchMaxBytes,
      @Name("replica.fetch.response.max.bytes") @DefaultValue("33554432") @Positive(message = COUNT)
      @Doc("Bytes of one answer to a follower.") int fetchResponseMaxBytes,
      @Name("log.segment.bytes") @DefaultValue("1073741824") @Positive(message = COUNT)
      @Doc("Size at which a log segment is closed and the next begun.") int segmentBytes,
      @Name("log.index.interval.bytes") @DefaultValue("4096") @Positive(message = COUNT)
      @Doc("Bytes of records between two entries of the offset index.") int indexIntervalBytes,
      @Name("message.max.bytes") @DefaultValue("1048588")
      @Min(value = TopicConfigs.LEAST_MAX_MESSAGE_BYTES, message = "must be at least {value}: no record fits into less")
      @Doc("Largest record batch accepted.") int messageMaxBytes,
      @Name("controlled.shutdown.max.wait.ms") @DefaultValue("30000") @Positive(message = COUNT)
      @Doc("How long a stopping broker waits for its leaderships to move, milliseconds.") int shutdownMaxWaitMs) {

    @AssertTrue(message = "broker.heartbeat.interval.ms must be at most a third of broker.session.timeout.ms")
    boolean isHeartbeatWithinSession() {
      return heartbeatMs <= sessionMs / 3;
    }

    @AssertTrue(message = "replica.fetch.wait.max.ms must not exceed replica.lag.time.max.ms")
    boolean isFetchWaitWithinLag() {
      return fetchWaitMs <= replicaLagMs;
    }

    @AssertTrue(message = "message.max.bytes <= replica.fetch.max.bytes <= replica.fetch.response.max.bytes must hold")
    boolean isEveryMessageFetchable() {
      return messageMaxBytes <= fetchMaxBytes && fetchMaxBytes <= fetchResponseMaxBytes;
    }
  }

  /** Timing of the quorum, milliseconds. */
  public record QuorumTiming(
      @Name("controller.quorum.heartbeat.interval.ms") @DefaultValue("50") @Positive(message = COUNT)
      @Doc("Milliseconds between a Raft leader's heartbeats.") int heartbeatMs,
      @Name("controller.quorum.election.timeout.min.ms") @DefaultValue("300") @Positive(message = COUNT)
      @Doc("Lower end of the random election timeout, milliseconds.") int electionMinMs,
      @Name("controller.quorum.election.timeout.max.ms") @DefaultValue("600") @Positive(message = COUNT)
      @Doc("Upper end (exclusive) of the random election timeout, milliseconds.") int electionMaxMs,
      @Name("controller.quorum.check.quorum.window.ms") @DefaultValue("500") @Positive(message = COUNT)
      @Doc("A leader without answers from a majority for this long steps down, milliseconds.") int checkQuorumMs,
      @Name("controller.quorum.request.timeout.ms") @DefaultValue("200") @Positive(message = COUNT)
      @Doc("Time limit of a heartbeat, vote or other short Raft message, milliseconds; entries get more "
          + "by their size.")
      int requestTimeoutMs) {

    @AssertTrue(message = "controller.quorum.heartbeat.interval.ms must be at most a fifth of "
        + "controller.quorum.election.timeout.min.ms")
    boolean isHeartbeatWithinElectionTimeout() {
      return heartbeatMs <= electionMinMs / 5;
    }

    @AssertTrue(message = "controller.quorum.election.timeout.min.ms must be below "
        + "controller.quorum.election.timeout.max.ms")
    boolean isElectionTimeoutARange() {
      return electionMinMs < electionMaxMs;
    }

    @AssertTrue(message = "controller.quorum.request.timeout.ms must be below "
        + "controller.quorum.election.timeout.min.ms")
    boolean isRequestWithinElectionTimeout() {
      return requestTimeoutMs < electionMinMs;
    }

    @AssertTrue(message = "controller.quorum.check.quorum.window.ms must lie within the election timeout's range")
    boolean isCheckQuorumWithinElectionTimeout() {
      return electionMinMs <= checkQuorumMs && checkQuorumMs <= electionMaxMs;
    }
  }

  /** What a topic gets when it does not say otherwise. */
  public record TopicDefaults(
      @Name("default.replication.factor") @DefaultValue("3") @Positive(message = COUNT)
      @Doc("Replicas of a topic created without a replication factor; never more than there are brokers "
          + "then.")
      int replicationFactor,
      @Name("min.insync.replicas") @DefaultValue("2") @Positive(message = COUNT)
      @Doc("In-sync replicas that an acks=all write needs, unless the topic says otherwise; never more "
          + "than the replicas it has.")
      int minIsr,
      @Name("num.partitions") @DefaultValue("1") @Positive(message = COUNT)
      @Doc("Partitions of a topic created without a count.") int partitions,
      @Name("unclean.leader.election.enable") @DefaultValue("false")
      @Doc("Whether a replica that may lack acknowledged records may lead when no other can.") boolean uncleanElection,
      @Name("auto.leader.rebalance.enable") @DefaultValue("true")
      @Doc("Whether leadership returns to the preferred replicas by itself.") boolean leaderRebalance,
      @Name("leader.imbalance.check.interval.seconds") @DefaultValue("60") @Positive(message = COUNT)
      @Doc("Seconds between checks of the leadership balance.") int leaderRebalanceSeconds) {

    @AssertTrue(message = "min.insync.replicas must not exceed default.replication.factor")
    boolean isMinIsrReachable() {
      return minIsr <= replicationFactor;
    }
  }

  /** How consumer groups are kept. */
  public record GroupDefaults(
      @Name("offsets.topic.num.partitions") @DefaultValue("50") @Positive(message = COUNT)
      @Doc("Partitions of the internal topic that keeps consumer groups, when the first group makes it.")
      int partitions,
      @Name("offsets.topic.replication.factor") @DefaultValue("3") @Positive(message = COUNT)
      @Doc("Replicas of that topic; never more than there are brokers then.") int replicationFactor,
      @Name("offsets.retention.minutes") @DefaultValue("10080") @Positive(message = COUNT)
      @Doc("Minutes for which the offsets of a consumer group without members are kept.") int retentionMinutes,
      @Name("group.consumer.session.timeout.ms") @DefaultValue("45000") @Positive(message = COUNT)
      @Doc("Milliseconds of silence after which a consumer's partitions go to others of its group.") int sessionMs,
      @Name("consumer.instance.timeout.ms") @DefaultValue("300000") @Positive(message = COUNT)
      @Doc("Milliseconds of silence after which a consumer is removed.") int instanceMs) {}

  /** By what nodes know each other. */
  public record Secrets(
      @Name("broker.secret.file")
      @Doc("File with the secret by which all nodes of a cluster know each other, 32 characters or more; during a "
          + "rotation with a second one on a line of its own. Read again every few seconds. Without it the internal "
          + "listener is open to everybody who reaches it.")
      @Nullable Path brokerFile,
      @Name("controller.secret.file")
      @Doc("File with the secret by which controllers know each other, made like the other one. Controllers need "
          + "both; brokers must not have it, so that none of them can vote.")
      @Nullable Path controllerFile,
      @Name("secret.optional") @DefaultValue("false")
      @Doc("For a cluster that gets its secrets while it runs: whether this node, which shows its secret, still takes "
          + "calls of nodes that have none.")
      boolean optional,
      @Name("ssl.bundle.internal")
      @Doc("TLS between nodes, beside the secrets: the name of one of Spring Boot's SSL bundles with this node's "
          + "certificate and the authorities of all nodes' certificates. Without it nodes talk plain HTTP.")
      @Nullable String sslBundle,
      @Name("ssl.internal.optional") @DefaultValue("false")
      @Doc("For a cluster that gets TLS between its nodes while it runs: whether this node, which talks TLS, still "
          + "takes "
          + "calls without, and calls nodes without that have none.")
      boolean sslOptional) {}

  /** Limits of the client API. */
  public record HttpLimits(
      @Name("http.max.body.bytes") @DefaultValue("33554432") @Positive(message = COUNT)
      @Doc("Largest request body accepted from clients, bytes.") int maxBodyBytes,
      @Name("http.max.records") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("Most records in one produce request.") int maxRecords,
      @Name("http.max.poll.wait.ms") @DefaultValue("60000") @Positive(message = COUNT)
      @Doc("Longest wait a reading client may ask for, milliseconds.") int maxPollWaitMs,
      @Name("http.produce.timeout.ms") @DefaultValue("30000") @Positive(message = COUNT)
      @Doc("How long a produce may take before it is answered with an unknown outcome, milliseconds.")
      int produceTimeoutMs) {}

  // @formatter:on

  /** Completes what is left open. */
  public NodeConfig {
    roles = Set.copyOf(given(roles));
    initialVoters = given(initialVoters);
    bootstrap = given(bootstrap);
    allowedOrigins = given(allowedOrigins);
    listeners = given(listeners).isEmpty() ? defaultListeners(roles) : given(listeners);
    advertised = advertised(given(advertised), listeners, hostName);
    logDirs = given(logDirs).isEmpty() ? List.of(logDir) : given(logDirs);
    metadataDir = metadataDir == null ? logDirs.getFirst().resolve("metadata") : metadataDir;
  }

  /** Without what stands between two commas that follow each other. */
  private static <T> List<T> given(Collection<T> values) {
    return values.stream().filter(Objects::nonNull).toList();
  }

  private static List<Listener> defaultListeners(Set<Role> roles) {
    Listener internal = new Listener(Listener.INTERNAL, "0.0.0.0", 9090);
    return roles.contains(Role.BROKER)
        ? List.of(new Listener(Listener.CLIENT, "0.0.0.0", 8082), internal)
        : List.of(internal);
  }

  private static List<Listener> advertised(List<Listener> given, List<Listener> listeners, String hostName) {
    List<Listener> all = new ArrayList<>(given);
    for (Listener listener : listeners) {
      if (given.stream().noneMatch(one -> one.name().equals(listener.name()))) {
        all.add(byDefault(listener, hostName));
      }
    }
    return List.copyOf(all);
  }

  /** Directory of the metadata log, also where it is not set. */
  @Override
  public Path metadataDir() {
    return Objects.requireNonNull(metadataDir);
  }

  /** Whether this process has the role. */
  public boolean has(Role role) {
    return roles.contains(role);
  }

  /** The address to bind for a listener name. */
  public Listener listener(String name) {
    return find(listeners, name);
  }

  /** The address others are told for a listener name. */
  public Listener advertised(String name) {
    return find(advertised, name);
  }

  /** The addresses where clients are served, and how each of them talks. */
  public Map<Listener, Dialect> clientListeners() {
    Map<Listener, Dialect> clients = new LinkedHashMap<>();
    Dialect main = dialect == null ? Dialect.CONFLUENT : dialect;
    listeners.stream().filter(one -> !one.name().equals(Listener.INTERNAL)).forEach(
        one -> clients.put(one, one.name().equals(Listener.CLIENT) ? main : Dialect.valueOf(one.name())));
    return clients;
  }

  /**
   * Whether the dialect of a client listener was chosen explicitly, by the listener's name or by
   * {@code http.api.dialect}.
   */
  public boolean namesDialect(Listener listener) {
    return dialect != null || !listener.name().equals(Listener.CLIENT);
  }

  /** Origins of web pages that may call a listener. */
  public List<String> allowedOrigins(Listener listener) {
    return allowedOrigins.stream().filter(one -> one.holdsFor(listener)).map(AllowedOrigin::origin).toList();
  }

  /** The address that {@code advertised.listeners} gives to a listener, null when that says nothing about it. */
  public @Nullable Listener published(Listener listener) {
    Listener advertised = advertised(listener.name());
    return advertised.equals(byDefault(listener, hostName)) ? null : advertised;
  }

  private static Listener byDefault(Listener listener, String hostName) {
    return listener.isWildcard() ? new Listener(listener.name(), hostName, listener.port()) : listener;
  }

  private static Listener find(List<Listener> listeners, String name) {
    return listeners.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow(
        () -> new ConfigException("listeners has no " + name + " address; add " + name + "://host:port"));
  }

  /** INTERNAL addresses of controllers that this node asks first. */
  public List<Listener> bootstrapServers() {
    return bootstrap.isEmpty()
        ? initialVoters.stream().map(one -> new Listener(Listener.INTERNAL, one.host(), one.port())).toList()
        : bootstrap.stream().map(one -> new Listener(Listener.INTERNAL, one.host(), one.port())).toList();
  }

  /**
   * Controllers with which this one forms a cluster; none when the initial voters do not name it: then it joins theirs.
   */
  public List<QuorumMember> formingVoters() {
    return initialVoters.stream().anyMatch(voter -> voter.nodeId() == nodeId) ? initialVoters : List.of();
  }

  /**
   * Checks what belongs together; each value for itself is valid already.
   *
   * @throws ConfigException naming the setting and the remedy
   */
  void check() {
    listener(Listener.INTERNAL);
    if (has(Role.BROKER)) {
      listener(Listener.CLIENT);
    }
    checkListeners();
    security.check(clientListeners().keySet());
    proxies.check();
    checkDirectories();
    require(!bootstrapServers().isEmpty(), "no controllers known; set controller.quorum.initial.voters=id@host:port,..."
        + " or controller.quorum.bootstrap.servers=host:port,...");
    if (has(Role.CONTROLLER)) {
      checkVoters();
    }
    checkSecrets();
  }

  private void checkSecrets() {
    require(secrets.controllerFile() == null || has(Role.CONTROLLER),
        "controller.secret.file is set on a broker, which could then vote; give it broker.secret.file only");
    require(!has(Role.CONTROLLER) || (secrets.controllerFile() == null) == (secrets.brokerFile() == null),
        "a controller needs both controller.secret.file and broker.secret.file, or neither");
    require(!secrets.optional() || secrets.brokerFile() != null,
        "secret.optional=true without a secret; set broker.secret.file");
    require(secrets.sslBundle() == null || secrets.brokerFile() != null, "ssl.bundle.internal does not tell controllers"
        + " from brokers; set broker.secret.file, and on controllers controller.secret.file, as well");
    require(secrets.sslBundle() == null || Stream.concat(bootstrapServers().stream(),
        Stream.of(advertised(Listener.INTERNAL))).noneMatch(one -> one.host().contains("_")),
        "ssl.bundle.internal needs other names of hosts: no certificate holds for one with an underscore");
    require(!secrets.sslOptional() || secrets.sslBundle() != null,
        "ssl.internal.optional=true without TLS; set ssl.bundle.internal");
  }

  private void checkListeners() {
    Set<String> names = new HashSet<>();
    Set<Integer> ports = new HashSet<>();
    for (Listener listener : listeners) {
      require(LISTENERS.contains(listener.name()), "listeners: " + listener + " has an unknown name; use CLIENT and"
          + " INTERNAL, and CONFLUENT, STRIMZI or REDPANDA for clients of these proxies");
      require(names.add(listener.name()), "listeners names " + listener.name() + " twice");
      require(listener.port() == 0 || ports.add(listener.port()),
          "listeners: port " + listener.port() + " is used twice");
    }
    require(managementPort == 0 || !ports.contains(managementPort),
        "management.server.port=" + managementPort + " is also a listener's port; choose another");
  }

  private void checkDirectories() {
    Set<Path> seen = new HashSet<>();
    for (Path dir : logDirs) {
      require(seen.add(dir.toAbsolutePath().normalize()),
          "log.dirs names " + dir.normalize() + " twice; each directory belongs on a disk of its own");
    }
  }

  private void checkVoters() {
    Set<Integer> ids = new HashSet<>();
    Listener own = advertised(Listener.INTERNAL);
    for (QuorumMember voter : initialVoters) {
      require(ids.add(voter.nodeId()), "controller.quorum.initial.voters names node " + voter.nodeId() + " twice");
      require(voter.nodeId() == nodeId || voter.port() != own.port() || !voter.host().equals(own.host()),
          "controller.quorum.initial.voters names this controller's address with node " + voter.nodeId()
              + ", not node.id=" + nodeId);
    }
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new ConfigException(message);
    }
  }
}
