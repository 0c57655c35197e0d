package io.ottla.cluster.faults;

import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;

/** A workload's access to the cluster, as a user who has only the ACLs that the workload requests. Thread-safe. */
public final class WorkloadContext {
  private final CheckedRun run;
  private final String user;
  private final Account account;
  private final Http http;

  WorkloadContext(CheckedRun run, String user) {
    this.run = run;
    this.user = user;
    account = run.administrator().createUser(user);
    http = new Http(account);
  }

  public CheckedRun run() {
    return run;
  }

  public ClientThreads threads() {
    return run.threads();
  }

  public Account account() {
    return account;
  }

  public Http http() {
    return http;
  }

  /** Allows operations on the resources whose names start with the prefix. */
  public void allow(String resourceType, String prefix, String... operations) {
    Stream.of(operations).forEach(operation -> run.administrator().allow(user, resourceType, prefix, operation));
  }

  /** Creates a topic that the workload may read and write. */
  public void createTopic(String topic, int partitions) {
    allow("TOPIC", topic, "READ", "WRITE");
    run.administrator().post("/topics",
        Map.of("topic_name", topic, "partitions_count", partitions, "replication_factor", CheckedRun.REPLICAS));
  }

  public List<String> brokerUrls() {
    return run.cluster().brokers().stream().map(Node::clientUrl).toList();
  }

  /** Returns the API of the first broker, for the setup and the check. */
  public BrokerApi api() {
    return new BrokerApi(http, brokerUrls().getFirst());
  }

  /** Returns the API of a random broker, which may be down. */
  public BrokerApi api(Random random) {
    return new BrokerApi(http, run.broker(random).clientUrl());
  }

  /**
   * Returns whether an outage explains a Kafka client's error. Consecutive faults can outlast the client's
   * {@code default.api.timeout.ms}, but a timeout is an error while the cluster must be available.
   */
  public boolean isTimeoutOfOutage(Throwable error) {
    return run.options().injectsFaults() && !run.mustHaveServedSince(System.nanoTime())
        && Stream.iterate(error, Objects::nonNull, Throwable::getCause).anyMatch(TimeoutException.class::isInstance);
  }

  /** Returns the settings of an idempotent producer that outlasts every outage. */
  public Map<String, Object> patientProducerSettings() {
    int retryMs = (int) CheckedRun.RETRY_DEADLINE.toMillis();
    return kafkaSettings(Map.of("request.timeout.ms", 5_000, "delivery.timeout.ms", retryMs, "max.block.ms", retryMs));
  }

  /** Returns the settings of a Kafka client, in a modifiable map. */
  public Map<String, Object> kafkaSettings(Map<String, ?> added) {
    Map<String, Object> settings = new HashMap<>(account.kafkaSettings());
    settings.put("bootstrap.servers", run.cluster().bootstrapServers());
    settings.put("metric.reporters", "");
    settings.putAll(added);
    return settings;
  }
}
