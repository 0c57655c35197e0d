package io.ottla.common.config;

import io.ottla.common.metadata.settings.ClusterConfigs;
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
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: one component after the other, each with its annotations
/**
 * Defines all settings of a node, with their names, defaults, constraints and descriptions. {@link SettingsBinder}
 * binds this record from Spring's environment. The constructor derives unset values from other settings, so the
 * accessors return the effective values.
 *
 * @param hostName this host's name, which is advertised instead of 0.0.0.0; not a setting
 */
public record NodeConfig(
    @Name("process.roles") @DefaultValue
    @NotEmpty(message = "is missing; set it to controller, broker, or controller,broker")
    @Doc("The roles of this process: `controller`, `broker`, or `controller,broker`.") Set<Role> roles,
    @Name("node.id") @NotNull(message = "is missing; give every node its own number")
    @PositiveOrZero(message = "must be a whole number from 0 to 2147483647")
    @Doc("The id of this node, from 0 to 2147483647. Must be unique across controllers and brokers.") Integer nodeId,
    @Name("cluster.id")
    @Doc("The id of the cluster. If unset, an id is generated at cluster bootstrap. Afterwards, the value is checked "
        + "against the id in the data directory.")
    @Nullable String clusterId,
    @Name("controller.quorum.initial.voters") @DefaultValue
    @Doc("The controllers that bootstrap the cluster, as `id@host:port,...` with their INTERNAL addresses. After "
        + "bootstrap, the list is used to locate these controllers. A controller that is not in the list, or whose "
        + "list is empty, joins the existing cluster.")
    List<QuorumMember> initialVoters,
    @Name("controller.quorum.bootstrap.servers") @DefaultValue
    @Doc("The INTERNAL addresses of controllers, as `host:port,...`. Defaults to the initial voters. A controller "
        + "with an empty directory does not bootstrap a cluster until all of these controllers have responded, and "
        + "joins their cluster if they have one.")
    List<HostAndPort> bootstrap,
    @Name("listeners") @DefaultValue
    @Doc("The addresses to bind: `CLIENT://host:port` (brokers only) and `INTERNAL://host:port`. Defaults to ports "
        + "8082 and 9090, in the container image on all interfaces and elsewhere on loopback. Outside the image, it is "
        + "required if a controller's address or an advertised address is not a loopback address. "
        + "`STRIMZI://host:port`, `REDPANDA://...` and `CONFLUENT://...` add client "
        + "listeners that use the dialect of that REST proxy. A listener whose name starts with `KAFKA`, such as "
        + "`KAFKA://host:9092`, serves the Kafka protocol.")
    List<Listener> listeners,
    @Name("advertised.listeners") @DefaultValue
    @Doc("The addresses that are advertised to clients and other nodes. Defaults to `listeners`, with this host's "
        + "name instead of 0.0.0.0.")
    List<Listener> advertised,
    @Name("management.server.port") @DefaultValue("9091") @PositiveOrZero(message = NOT_A_PORT)
    @Max(value = 65_535, message = NOT_A_PORT)
    @Doc("The port of the management server (Spring Boot Actuator).") int managementPort,
    @Name("management.server.address")
    @Doc("The address that the management server binds to. Defaults to 127.0.0.1 if all `listeners` are on loopback, "
        + "and to 0.0.0.0 otherwise.")
    @Nullable String managementHost,
    @Name("log.dirs") @DefaultValue
    @Doc("A comma-separated list of directories for the partition logs, each on a separate disk. Defaults to "
        + "`log.dir`.")
    List<Path> logDirs,
    @Name("log.dir") @DefaultValue("data")
    @Doc("The directory for the partition logs, used if `log.dirs` is empty.") Path logDir,
    @Name("metadata.log.dir")
    @Doc("The directory for a controller's metadata log. Defaults to the `metadata` subdirectory of the first log "
        + "directory.")
    @Nullable Path metadataDir,
    @Valid @Name("") @DefaultValue MetadataLog metadataLog,
    @Valid @Name("") @DefaultValue BrokerSettings broker,
    @Valid @Name("") @DefaultValue CleanerSettings cleaner,
    @Valid @Name("") @DefaultValue QuorumTiming quorum,
    @Valid @Name("") @DefaultValue TopicDefaults topics,
    @Valid @Name("") @DefaultValue GroupDefaults groups,
    @Valid @Name("") @DefaultValue HttpLimits http,
    @Valid @Name("") @DefaultValue ClientSecurity security,
    @Valid @Name("") @DefaultValue ProxySettings proxies,
    @Valid @Name("") @DefaultValue KafkaSettings kafka,
    @Name("transaction.max.timeout.ms") @DefaultValue("900000") @Positive(message = COUNT)
    @Doc("The highest `transaction.timeout.ms` that a Kafka client may request. It also caps the timeout of an atomic "
        + "write. The transaction's coordinator enforces it, so it should be the same on all brokers.")
    int transactionMaxTimeoutMs,
    @Valid @Name("") @DefaultValue WebhookSettings webhooks,
    @Valid @Name("") @DefaultValue IdempotencySettings idempotency,
    @Valid @Name("") @DefaultValue RemoteStorageSettings remoteStorage,
    @Name("mirror.sources.dir")
    @Doc("The directory with the sources of mirrors: one file `NAME.properties` for each, with Kafka's client "
        + "settings. Every broker needs the same files.")
    @Nullable Path mirrorSourcesDir,
    @Name("console.enabled") @DefaultValue("true")
    @Doc("Whether a broker serves the web console at `/console` and accepts its session cookies.") boolean console,
    @Name("http.api.dialect")
    @Doc("Which REST proxy the CLIENT listener imitates where the proxies differ: `confluent`, `strimzi` or "
        + "`redpanda`. If unset, the listener follows `confluent` with the exceptions listed under Dialects in the "
        + "REST API manual.")
    @Nullable Dialect dialect,
    @Name("http.cors.allowed.origins") @DefaultValue
    @Doc("The origins whose web pages may call the REST API (CORS), as `https://shop.example,...`. An entry such as "
        + "`STRIMZI=https://...` applies to one listener only. If empty, no cross-origin requests are allowed.")
    List<AllowedOrigin> allowedOrigins,
    @Name("consumer.auto.offset.reset") @DefaultValue("latest")
    @Pattern(regexp = "latest|earliest|none", message = "must be latest, earliest or none")
    @Doc("Where a consumer starts reading if its group has no committed offset: `latest`, `earliest` or `none`. "
        + "Applies to consumers that do not specify a value when they are created.")
    String offsetReset,
    @Valid @Name("") @DefaultValue Secrets secrets,
    @Name("bootstrap.admin.password.file")
    @Doc("A file with the password of `admin`, the initial user of a new cluster, which may perform every operation. "
        + "Must be the same on all controllers. Has no effect on an existing cluster.")
    @Nullable Path adminPasswordFile,
    @Name("faults.enabled") @DefaultValue("false")
    @Doc("For tests only. Whether the internal listener accepts fault injection requests, which make this node drop "
        + "or delay writes and network requests. Requires `--spring.profiles.active=test`.")
    boolean faults,
    @Name(HOST_NAME) @DefaultValue("localhost") String hostName) {
  private static final String NOT_A_PORT = "is not a port";
  private static final Set<String> LISTENERS = Set.of(Listener.CLIENT, Listener.INTERNAL, Dialect.CONFLUENT.name(),
      Dialect.STRIMZI.name(), Dialect.REDPANDA.name());
  private static final String COUNT = "must be between 1 and 2147483647";
  /** The name of the property that supplies {@code hostName}. */
  public static final String HOST_NAME = "host.name";

  /** The settings for the segments and snapshots of the metadata log. */
  public record MetadataLog(
      @Name("metadata.log.segment.bytes") @DefaultValue("8388608") @Positive(message = COUNT)
      @Doc("The size in bytes at which the metadata log rolls to a new segment.") int segmentBytes,
      @Name("metadata.log.max.record.bytes.between.snapshots") @DefaultValue("20971520") @Positive(message = COUNT)
      @Doc("The number of bytes appended to the metadata log after which a controller writes a snapshot.")
      int snapshotBytes,
      @Name("metadata.log.max.snapshot.interval.ms") @DefaultValue("3600000") @Positive(message = COUNT)
      @Doc("The time in milliseconds after which a controller writes a snapshot, if any entry has been committed "
          + "since the last snapshot.")
      int snapshotMs,
      @Name("metadata.log.retained.entries") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("The number of metadata log entries that are kept even though a snapshot covers them, so that a slightly "
          + "lagging controller can catch up from the log. At most 64 MiB of them are kept.")
      int retainedEntries) {}

  /** Settings of the broker role and of broker sessions. */
  public record BrokerSettings(
      @Name("broker.rack")
      @Doc("The rack of this broker, used for replica placement.") @Nullable String rack,
      @Name("durability") @DefaultValue("sync")
      @Doc("When records are flushed to disk (fsync): `sync` flushes before the acknowledgement, `interval` flushes "
          + "every `log.flush.interval.ms`, and `os` leaves flushing to the operating system. Must be the same on all "
          + "nodes.")
      Durability durability,
      @Name("log.flush.interval.ms") @DefaultValue("1000") @Positive(message = COUNT)
      @Doc("The time in milliseconds between flushes if `durability=interval`.") int flushIntervalMs,
      @Name("log.journal.bytes") @DefaultValue("1073741824")
      @Min(value = 2_097_152, message = "must be between {value} and 2147483647")
      @Doc("The size in bytes to which the journal of each log directory may grow if `durability=sync`. The journal "
          + "stays smaller on a nearly full disk. A larger journal saves flushes, and takes longer to replay.")
      int journalBytes,
      @Name("broker.heartbeat.interval.ms") @DefaultValue("750") @Positive(message = COUNT)
      @Doc("The time in milliseconds between a broker's heartbeats to the active controller.") int heartbeatMs,
      @Name("broker.session.timeout.ms") @DefaultValue("3000") @Positive(message = COUNT)
      @Doc("The time in milliseconds without a heartbeat after which a broker is fenced.") int sessionMs,
      @Name("replica.lag.time.max.ms") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("The time in milliseconds after which a follower that has not caught up is removed from the ISR.")
      int replicaLagMs,
      @Name("replica.fetch.wait.max.ms") @DefaultValue("500") @Positive(message = COUNT)
      @Doc("The maximum time in milliseconds that a leader delays a follower's fetch while there are no new records.")
      int fetchWaitMs,
      @Name("replica.fetch.max.bytes") @DefaultValue("8388608") @Positive(message = COUNT)
      @Doc("The maximum number of bytes per partition in a fetch response to a follower.") int fetchMaxBytes,
      @Name("replica.fetch.response.max.bytes") @DefaultValue("33554432") @Positive(message = COUNT)
      @Doc("The maximum number of bytes in a fetch response to a follower, and in the unconfirmed pushes to a fetcher.")
      int fetchResponseMaxBytes,
      @Name("num.replica.fetchers") @DefaultValue("0") @PositiveOrZero(message = "must be between 0 and 16")
      @Max(value = 16, message = "must be between 0 and 16")
      @Doc("The number of fetchers for the in-sync replicas that follow one leader. Replicas outside the ISR have as "
          + "many again. 0 means a quarter of the CPUs, from 1 to 8, but at most four for each GiB of heap.")
      int replicaFetchers,
      @Name("log.segment.bytes") @DefaultValue("1073741824") @Positive(message = COUNT)
      @Doc("The size in bytes at which a partition log rolls to a new segment.") int segmentBytes,
      @Name("log.index.interval.bytes") @DefaultValue("4096") @Positive(message = COUNT)
      @Doc("The number of bytes of records between two entries of the offset index.") int indexIntervalBytes,
      @Name("message.max.bytes") @DefaultValue("1048588")
      @Min(value = TopicConfigs.LEAST_MAX_MESSAGE_BYTES,
          message = "must be at least {value}: no record fits into a smaller batch")
      @Doc("The maximum size of a record batch, in bytes.") int messageMaxBytes,
      @Name("producer.id.expiration.ms") @DefaultValue("86400000") @Positive(message = COUNT)
      @Doc("The time in milliseconds without a write after which a partition forgets an idempotent producer, and no "
          + "longer detects its retries. Must exceed the producers' `delivery.timeout.ms`.")
      int producerExpirationMs,
      @Name("num.recovery.threads.per.data.dir") @DefaultValue("32") @Positive(message = COUNT)
      @Doc("The number of logs in a log directory that a broker recovers at a time when it starts, and flushes at a "
          + "time when it stops.")
      int recoveryThreads,
      @Name("controlled.shutdown.max.wait.ms") @DefaultValue("30000") @Positive(message = COUNT)
      @Doc("The maximum time in milliseconds that a broker waits during a controlled shutdown for other brokers to "
          + "take over its leaderships.")
      int shutdownMaxWaitMs) {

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

  /** The timing settings of the Raft quorum, in milliseconds. */
  public record QuorumTiming(
      @Name("controller.quorum.heartbeat.interval.ms") @DefaultValue("100") @Positive(message = COUNT)
      @Doc("The time in milliseconds between a Raft leader's heartbeats. An idle leader skips every second one while "
          + "all followers respond, if the value is at most a tenth of the minimum election timeout.")
      int heartbeatMs,
      @Name("controller.quorum.election.timeout.min.ms") @DefaultValue("1000") @Positive(message = COUNT)
      @Doc("The lower bound of the randomized election timeout, in milliseconds.") int electionMinMs,
      @Name("controller.quorum.election.timeout.max.ms") @DefaultValue("1400") @Positive(message = COUNT)
      @Doc("The exclusive upper bound of the randomized election timeout, in milliseconds.") int electionMaxMs,
      @Name("controller.quorum.check.quorum.window.ms") @DefaultValue("1200") @Positive(message = COUNT)
      @Doc("The time in milliseconds without responses from a majority after which a Raft leader steps down.")
      int checkQuorumMs,
      @Name("controller.quorum.request.timeout.ms") @DefaultValue("200") @Positive(message = COUNT)
      @Doc("The timeout in milliseconds for a heartbeat, vote or other short Raft request. Requests with log entries "
          + "get additional time according to their size.")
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

  /** The defaults for topics, and the settings for automatic balancing. */
  public record TopicDefaults(
      @Name("default.replication.factor") @DefaultValue("3") @Positive(message = COUNT)
      @Doc("The default replication factor for new topics. If there are fewer brokers, a topic starts with one "
          + "replica on each, and gets the missing replicas once there are enough brokers.")
      int replicationFactor,
      @Name("min.insync.replicas") @DefaultValue("2") @Positive(message = COUNT)
      @Doc("The number of in-sync replicas that a write with acks=all requires, unless the topic overrides it. It is "
          + "capped at the topic's number of replicas.")
      int minIsr,
      @Name("num.partitions") @DefaultValue("1") @Positive(message = COUNT)
      @Max(value = ClusterConfigs.MAX_DEFAULT_PARTITIONS, message = "must be at most {value}")
      @Doc("The default number of partitions for new topics, at most 9990.") int partitions,
      @Name("auto.create.topics.enable") @DefaultValue("false")
      @Doc("Whether a topic is created with the defaults when a client first uses it. The client needs the CREATE "
          + "permission.")
      boolean autoCreate,
      @Name("unclean.leader.election.enable") @DefaultValue("false")
      @Doc("Whether a replica that may lack acknowledged records can be elected leader when no other replica is "
          + "eligible.")
      boolean uncleanElection,
      @Name("auto.leader.rebalance.enable") @DefaultValue("true")
      @Doc("Whether leadership returns to the preferred replicas automatically.") boolean leaderRebalance,
      @Name("leader.imbalance.check.interval.seconds") @DefaultValue("60") @Positive(message = COUNT)
      @Doc("The time in seconds between checks of the leadership balance.") int leaderRebalanceSeconds,
      @Name("replica.balance.stable.ms") @DefaultValue("60000")
      @Min(value = 1_000, message = "must be at least {value}")
      @Doc("The time in milliseconds for which the brokers in service must be unchanged before the controller "
          + "balances load. The controller computes a plan at least twice in this time.")
      int balanceStableMs) {

    @AssertTrue(message = "min.insync.replicas must not exceed default.replication.factor")
    boolean isMinIsrReachable() {
      return minIsr <= replicationFactor;
    }
  }

  /** The settings for consumer groups and the offsets topic. */
  public record GroupDefaults(
      @Name("offsets.topic.num.partitions") @DefaultValue("50") @Positive(message = COUNT)
      @Max(value = ClusterConfigs.MAX_DEFAULT_PARTITIONS, message = "must be at most {value}")
      @Doc("The number of partitions of the internal offsets topic, which stores consumer groups. Applies when the "
          + "topic is created for the first group.")
      int partitions,
      @Name("offsets.topic.replication.factor") @DefaultValue("3") @Positive(message = COUNT)
      @Doc("The replication factor of the offsets topic. If there are fewer brokers, the topic starts with one "
          + "replica on each, and gets the missing replicas once there are enough brokers.")
      int replicationFactor,
      @Name("offsets.retention.minutes") @DefaultValue("10080") @Positive(message = COUNT)
      @Doc("The time in minutes for which a consumer group's offsets in a topic are retained after its last member "
          + "has stopped consuming that topic.")
      int retentionMinutes,
      @Name("group.consumer.session.timeout.ms") @DefaultValue("45000") @Positive(message = COUNT)
      @Doc("The time in milliseconds without a request after which a consumer's partitions are reassigned to other "
          + "members of its group.")
      int sessionMs,
      @Name("consumer.instance.timeout.ms") @DefaultValue("300000") @Positive(message = COUNT)
      @Doc("The time in milliseconds without a request after which a consumer is removed. If the consumer's session "
          + "timeout is longer, that timeout applies.")
      int instanceMs,
      @Name("group.initial.rebalance.delay.ms") @DefaultValue("3000")
      @PositiveOrZero(message = "must be a whole number from 0 to 2147483647")
      @Doc("The time in milliseconds for which the first rebalance of an empty classic group waits for more Kafka "
          + "consumers. Each new member restarts the wait.")
      int initialDelayMs,
      @Name("group.min.session.timeout.ms") @DefaultValue("6000") @Positive(message = COUNT)
      @Doc("The lowest `session.timeout.ms` that a Kafka client may request with the classic group protocol.")
      int minSessionMs,
      @Name("group.max.session.timeout.ms") @DefaultValue("1800000") @Positive(message = COUNT)
      @Doc("The highest `session.timeout.ms` that a Kafka client may request with the classic group protocol.")
      int maxSessionMs,
      @Name("group.consumer.heartbeat.interval.ms") @DefaultValue("5000") @Positive(message = COUNT)
      @Doc("The time in milliseconds between the heartbeats of Kafka consumers with `group.protocol=consumer`. It is "
          + "capped at a third of `group.consumer.session.timeout.ms`.")
      int heartbeatMs) {

    @AssertTrue(message = "group.min.session.timeout.ms must not exceed group.max.session.timeout.ms")
    boolean isSessionRangeValid() {
      return minSessionMs <= maxSessionMs;
    }
  }

  /** The settings for authentication and TLS between nodes. */
  public record Secrets(
      @Name("broker.secret.file")
      @Doc("A file with the shared secret (at least 32 characters) with which all nodes of a cluster authenticate "
          + "each other. During a rotation, the file holds a second secret on a separate line. It is reloaded every "
          + "few seconds. Required with client authentication or ACLs, unless the internal listener is on loopback. If "
          + "unset, that listener accepts unauthenticated requests.")
      @Nullable Path brokerFile,
      @Name("controller.secret.file")
      @Doc("A file with the shared secret with which controllers authenticate each other, in the same format as "
          + "`broker.secret.file`. Controllers need both secrets. Brokers must not have this secret, so that they "
          + "cannot vote.")
      @Nullable Path controllerFile,
      @Name("secret.optional") @DefaultValue("false")
      @Doc("Whether this node accepts requests from nodes without a secret, although it has a secret or authenticates "
          + "clients. Use it while adding secrets to a running cluster.")
      boolean optional,
      @Name("ssl.bundle.internal")
      @Doc("The name of the Spring Boot SSL bundle that enables TLS between nodes, in addition to the secrets. The "
          + "bundle holds this node's certificate and the certificate authorities (CAs) of all nodes. If unset, nodes "
          + "use plain HTTP.")
      @Nullable String sslBundle,
      @Name("ssl.internal.optional") @DefaultValue("false")
      @Doc("Whether this node, which uses TLS, also accepts plaintext requests and uses plaintext for nodes without "
          + "TLS. Use it while enabling TLS between the nodes of a running cluster.")
      boolean sslOptional) {}

  /** The limits of the REST API. */
  public record HttpLimits(
      @Name("http.max.body.bytes") @DefaultValue("33554432") @Positive(message = COUNT)
      @Doc("The maximum size of a client's request body, and of a Produce request on a Kafka listener, in bytes.")
      int maxBodyBytes,
      @Name("http.max.records") @DefaultValue("" + HttpLimits.DEFAULT_MAX_RECORDS) @Positive(message = COUNT)
      @Doc("The maximum number of records in a produce request. The default value does not apply to "
          + "`POST /topics/{topic}/records`, which then takes as many records as fit into memory.") int maxRecords,
      @Name("http.max.poll.wait.ms") @DefaultValue("60000") @Positive(message = COUNT)
      @Doc("The maximum time in milliseconds that a read request may wait for records.") int maxPollWaitMs,
      @Name("http.produce.timeout.ms") @DefaultValue("30000") @Positive(message = COUNT)
      @Doc("The time in milliseconds after which a produce request times out with an unknown outcome.")
      int produceTimeoutMs,
      @Name("http.tail.max.connections") @DefaultValue("10000") @Positive(message = COUNT)
      @Doc("The maximum number of live tails on a broker. The limit is lower if the heap or the file descriptors allow "
          + "fewer. One authenticated user may have half of them.") int maxTails,
      @Name("http.tail.max.age.ms") @DefaultValue("3600000") @Positive(message = COUNT)
      @Doc("The time in milliseconds after which the broker ends a live tail, so that its client reconnects.")
      int maxTailAgeMs) {
    private static final int DEFAULT_MAX_RECORDS = 10_000;

    public boolean hasDefaultMaxRecords() {
      return maxRecords == DEFAULT_MAX_RECORDS;
    }
  }

  // @formatter:on

  /** Drops empty list elements and derives the values that are not set. */
  public NodeConfig {
    roles = Set.copyOf(given(roles));
    initialVoters = given(initialVoters);
    bootstrap = given(bootstrap);
    allowedOrigins = given(allowedOrigins);
    listeners = given(listeners).isEmpty()
        ? DefaultListeners.of(roles, nodeId, initialVoters, bootstrap, given(advertised))
        : given(listeners);
    managementHost = managementHost == null ? DefaultListeners.managementHost(listeners) : managementHost;
    advertised = advertised(given(advertised), listeners, hostName);
    logDirs = given(logDirs).isEmpty() ? List.of(logDir) : given(logDirs);
    metadataDir = metadataDir == null ? logDirs.getFirst().resolve("metadata") : metadataDir;
  }

  /** Returns the values without the null elements that consecutive commas produce. */
  private static <T> List<T> given(Collection<T> values) {
    return values.stream().filter(Objects::nonNull).toList();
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

  @Override
  public String managementHost() {
    return Objects.requireNonNull(managementHost);
  }

  @Override
  public Path metadataDir() {
    return Objects.requireNonNull(metadataDir);
  }

  /** Returns the directory of the chunks that were downloaded from the bucket. */
  public Path remoteCacheDir() {
    return Objects.requireNonNullElse(remoteStorage.cacheDir(),
        logDirs.getFirst().resolve(RemoteStorageSettings.CACHE_DIRECTORY));
  }

  public boolean has(Role role) {
    return roles.contains(role);
  }

  /** Returns the bind address of the named listener. */
  public Listener listener(String name) {
    return find(listeners, name);
  }

  public Listener advertised(String name) {
    return find(advertised, name);
  }

  public Map<Listener, Dialect> clientListeners() {
    Map<Listener, Dialect> clients = new LinkedHashMap<>();
    Dialect main = dialect == null ? Dialect.CONFLUENT : dialect;
    listeners.stream().filter(one -> !one.name().equals(Listener.INTERNAL) && !one.isKafka()).forEach(
        one -> clients.put(one, one.name().equals(Listener.CLIENT) ? main : Dialect.valueOf(one.name())));
    return clients;
  }

  /** Returns the listeners that serve the Kafka protocol. */
  public List<Listener> kafkaListeners() {
    return listeners.stream().filter(Listener::isKafka).toList();
  }

  /** Returns whether the listener's name or {@code http.api.dialect} explicitly selects a REST proxy to imitate. */
  public boolean namesDialect(Listener listener) {
    return dialect != null || !listener.name().equals(Listener.CLIENT);
  }

  /** Returns the CORS origins that may call the listener. */
  public List<String> allowedOrigins(Listener listener) {
    return allowedOrigins.stream().filter(one -> one.appliesTo(listener)).map(AllowedOrigin::origin).toList();
  }

  /** Returns the listener's address from {@code advertised.listeners}, or null if it is unset or the default. */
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

  /** Returns the INTERNAL addresses of the controllers that this node contacts first. */
  public List<Listener> bootstrapServers() {
    return bootstrap.isEmpty()
        ? initialVoters.stream().map(one -> new Listener(Listener.INTERNAL, one.host(), one.port())).toList()
        : bootstrap.stream().map(one -> new Listener(Listener.INTERNAL, one.host(), one.port())).toList();
  }

  /**
   * Returns the controllers with which this controller bootstraps a cluster. The list is empty if this controller is
   * not an initial voter, in which case it joins the existing cluster.
   */
  public List<QuorumMember> formingVoters() {
    return initialVoters.stream().anyMatch(voter -> voter.nodeId() == nodeId) ? initialVoters : List.of();
  }

  /**
   * Throws {@link ConfigException}, naming the setting and the remedy, if the settings are inconsistent with each
   * other. The individual values have already been validated.
   */
  void check() {
    require(!listeners.isEmpty(), DefaultListeners.whyMissing(roles));
    listener(Listener.INTERNAL);
    if (has(Role.BROKER)) {
      listener(Listener.CLIENT);
    }
    checkListeners();
    security.check(clientListeners().keySet());
    checkKafkaListeners();
    proxies.check();
    remoteStorage.check(has(Role.BROKER));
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
    require(!secrets.optional() || secrets.brokerFile() != null || security.restrictsClients(),
        "secret.optional=true without a secret; set broker.secret.file");
    Listener internal = listener(Listener.INTERNAL);
    require(!security.restrictsClients() || secrets.brokerFile() != null || secrets.optional() || internal.isLoopback(),
        "client authentication and ACLs need node secrets: otherwise any caller of " + internal + " can read the"
            + " password hashes and reset any password; set broker.secret.file, and on controllers"
            + " controller.secret.file, with secret.optional=true until all nodes of a running cluster have them");
    require(secrets.sslBundle() == null || secrets.brokerFile() != null, "ssl.bundle.internal does not distinguish "
        + "controllers"
        + " from brokers; set broker.secret.file, and on controllers controller.secret.file, as well");
    require(secrets.sslBundle() == null || Stream.concat(bootstrapServers().stream(),
        Stream.of(advertised(Listener.INTERNAL))).noneMatch(one -> one.host().contains("_")),
        "ssl.bundle.internal needs host names without underscores, because no certificate is valid for such a name");
    require(!secrets.sslOptional() || secrets.sslBundle() != null,
        "ssl.internal.optional=true without TLS; set ssl.bundle.internal");
  }

  private void checkListeners() {
    Set<String> names = new HashSet<>();
    Set<Integer> ports = new HashSet<>();
    for (Listener listener : listeners) {
      require(LISTENERS.contains(listener.name()) || listener.isKafka(),
          "listeners: " + listener + " has an unknown name; use CLIENT and"
              + " INTERNAL, CONFLUENT, STRIMZI or REDPANDA for clients of these proxies, and a name that starts"
              + " with KAFKA for Kafka clients");
      require(names.add(listener.name()), "listeners names " + listener.name() + " twice");
      require(listener.port() == 0 || ports.add(listener.port()),
          "listeners: port " + listener.port() + " is used twice");
    }
    require(managementPort == 0 || !ports.contains(managementPort),
        "management.server.port=" + managementPort + " is also a listener's port; choose another");
  }

  private void checkKafkaListeners() {
    kafka.check();
    KafkaSecurity.check(security, kafkaListeners());
    for (Listener listener : kafkaListeners()) {
      Listener address = advertised(listener.name());
      require(!address.isWildcard() && (address.port() != 0 || listener.port() == 0), "advertised.listeners: Kafka"
          + " clients cannot connect to " + address + "; set the host name and port under which they reach this"
          + " broker");
    }
  }

  private void checkDirectories() {
    Set<Path> seen = new HashSet<>();
    for (Path dir : logDirs) {
      require(seen.add(dir.toAbsolutePath().normalize()),
          "log.dirs names " + dir.normalize() + " twice; list each directory once, each on a separate disk");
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

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new ConfigException(message);
    }
  }
}
