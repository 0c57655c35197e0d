package io.ottla.broker.mirror.source;

import static io.ottla.common.security.Acl.SUBJECTS_OMITTED;

import io.ottla.broker.mirror.core.SettingChanges;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.CopiedSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * A source cluster. Methods block, and throw {@link OttlaException} with a message that names the cause. This class is
 * thread-safe.
 */
public final class Source implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 8;
  private static final int TOPICS_PER_REQUEST = 100;
  private static final int MAX_SETTINGS = 200;

  private final SourceClient client;
  private final List<HostAndPort> bootstrap;
  /** The addresses for requests that any broker can serve. The last one that has responded comes first. */
  private final AtomicReference<List<HostAndPort>> addresses;
  private final MemoryBudget memory;
  private final LongSupplier remainingMs;

  /** An ACL with the names of Kafka's enums. */
  public record Acl(String resourceType, String resourceName, String patternType, String principal, String host,
      String operation, String permission) {}

  /** @param errors the topics whose settings the source has not returned, with the reasons */
  public record Settings(Map<String, Map<String, String>> topics, Map<String, String> errors) {}

  private Source(SourceClient client, List<HostAndPort> bootstrap, AtomicReference<List<HostAndPort>> addresses,
      MemoryBudget memory, LongSupplier remainingMs) {
    this.client = client;
    this.bootstrap = bootstrap;
    this.addresses = addresses;
    this.memory = memory;
    this.remainingMs = remainingMs;
  }

  /**
   * Starts a client, which connects on demand.
   *
   * @param pinnedClusterId null to accept any cluster except the local one
   */
  public static Source open(SourceSettings settings, @Nullable String pinnedClusterId, SourceContext context) {
    SourceClient client = new SourceClient(settings, pinnedClusterId, context);
    client.start();
    return new Source(client, settings.bootstrap(), new AtomicReference<>(settings.bootstrap()), context.memory(),
        () -> Long.MAX_VALUE);
  }

  /** Returns a view with the same connections, whose requests fail once no time remains. */
  public Source within(LongSupplier remaining) {
    return new Source(client, bootstrap, addresses, memory, remaining);
  }

  public SourceLogs logs() {
    return new SourceLogs(this, memory);
  }

  public SourceGroups groups() {
    return new SourceGroups(this);
  }

  CompletableFuture<Reply> send(HostAndPort to, boolean forFetches, AbstractRequest.Builder<?> request) {
    return client.send(to, forFetches, request);
  }

  Reply await(CompletableFuture<Reply> pending) {
    if (!Futures.await(pending, Math.max(0, remainingMs.getAsLong()))) {
      throw SourceErrors.of("The source has not responded in time.");
    }
    return Futures.result(pending);
  }

  /**
   * Sends a request other than a fetch. The result waits for the response, so that requests can be pipelined. It
   * repeats the request if the source closes the connection, as it does when an authentication expires.
   */
  Supplier<Reply> request(HostAndPort to, AbstractRequest.Builder<?> request) {
    CompletableFuture<Reply> first = send(to, false, request);
    return () -> {
      for (int attempt = 1;; attempt++) {
        try {
          return await(attempt == 1 ? first : send(to, false, request));
        } catch (ConnectionLostException e) {
          if (attempt == MAX_ATTEMPTS || remainingMs.getAsLong() <= 0) {
            throw e;
          }
        }
      }
    };
  }

  /** Sends a request to the first broker that responds. */
  Reply callAny(AbstractRequest.Builder<?> request) {
    List<HostAndPort> candidates = addresses.get();
    OttlaException first = null;
    for (HostAndPort address : candidates.subList(0, Math.min(MAX_ATTEMPTS, candidates.size()))) {
      try {
        return request(address, request).get();
      } catch (OttlaException e) {
        first = first == null ? e : first;
        if (remainingMs.getAsLong() <= 0) {
          break;
        }
        addresses.updateAndGet(
            all -> Stream.concat(all.stream().filter(other -> !other.equals(address)), Stream.of(address)).toList());
      }
    }
    throw Objects.requireNonNull(first);
  }

  /** Reads the metadata of the named topics, or of all that the mirror may describe if {@code topics} is null. */
  public SourceMetadata metadata(@Nullable Collection<String> topics) {
    MetadataResponse response = (MetadataResponse) callAny(
        new MetadataRequest.Builder(topics == null ? null : List.copyOf(topics), false)).body();
    if (response.topLevelError() != Errors.NONE) {
      throw SourceErrors.of("The source has rejected a metadata request with " + response.topLevelError() + ".");
    }
    Map<Integer, HostAndPort> brokers = new TreeMap<>();
    response.data().brokers().forEach(one -> brokers.put(one.nodeId(), new HostAndPort(one.host(), one.port())));
    addresses.updateAndGet(all -> Stream.of(all.subList(0, 1), bootstrap, List.copyOf(brokers.values()))
        .flatMap(List::stream).distinct().toList());
    Map<String, SourceMetadata.Topic> found = new TreeMap<>();
    Map<String, String> errors = new TreeMap<>();
    response.data().topics().stream().filter(topic -> topic.name() != null).forEach(topic -> {
      Errors error = Errors.forCode(topic.errorCode());
      if (error == Errors.NONE && !topic.partitions().isEmpty()) {
        UUID id = topic.topicId().equals(Uuid.ZERO_UUID) ? null
            : new UUID(topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
        Map<Integer, SourceMetadata.Partition> leaders = new HashMap<>();
        topic.partitions().forEach(one -> Optional.ofNullable(brokers.get(one.leaderId()))
            .ifPresent(leader -> leaders.put(one.partitionIndex(), new SourceMetadata.Partition(topic.name(), id,
                one.partitionIndex(), leader, response.hasReliableLeaderEpochs() ? one.leaderEpoch() : -1))));
        found.put(topic.name(), new SourceMetadata.Topic(topic.name(), id, topic.partitions().size(), leaders));
      } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
        errors.put(topic.name(), describe(error, "READ", topic.name()));
      }
    });
    return new SourceMetadata(Objects.requireNonNullElse(response.clusterId(), ""), List.copyOf(brokers.values()),
        found, errors);
  }

  static String describe(Errors error, String permission, String topic) {
    return SourceErrors.printable(error == Errors.TOPIC_AUTHORIZATION_FAILED
        ? "The mirror's user needs " + permission + " on topic " + topic + " in the source."
        : "The source has returned " + error + " for topic " + topic + ".");
  }

  /**
   * Reads the effective values of the {@link CopiedSettings}, and the other settings that each topic itself has. An
   * Ottla also reports the number of its {@link AwaitedQueues queues}.
   */
  public Settings settings(List<String> topics) {
    Settings all = describeConfigs(topics, null);
    Settings queues = describeConfigs(
        topics.stream().filter(topic -> SettingChanges.isOttla(all.topics().getOrDefault(topic, Map.of()))).toList(),
        List.of(AwaitedQueues.REPORTED));
    queues.topics().forEach((topic, values) -> Objects.requireNonNull(all.topics().get(topic)).putAll(values));
    return all;
  }

  /** @param names null for all settings */
  private Settings describeConfigs(List<String> topics, @Nullable List<String> names) {
    Map<String, Map<String, String>> found = new HashMap<>();
    Map<String, String> errors = new TreeMap<>();
    for (int from = 0; from < topics.size(); from += TOPICS_PER_REQUEST) {
      List<String> some = topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_REQUEST));
      DescribeConfigsRequestData request = new DescribeConfigsRequestData().setResources(some.stream()
          .map(name -> new DescribeConfigsRequestData.DescribeConfigsResource().setResourceName(name)
              .setResourceType(ConfigResource.Type.TOPIC.id()).setConfigurationKeys(names))
          .toList());
      ((DescribeConfigsResponse) callAny(new DescribeConfigsRequest.Builder(request)).body()).data().results().stream()
          .filter(result -> some.contains(result.resourceName())).forEach(result -> {
            if (result.errorCode() != Errors.NONE.code()) {
              errors.put(result.resourceName(),
                  describe(Errors.forCode(result.errorCode()), "DESCRIBE_CONFIGS", result.resourceName()));
              return;
            }
            Map<String, String> values = new HashMap<>();
            result.configs().stream().filter(one -> one.value() != null && (names != null
                || CopiedSettings.includes(one.name()) || one.configSource() == ConfigSource.TOPIC_CONFIG.id()))
                .limit(MAX_SETTINGS).forEach(
                    one -> values.put(SourceErrors.printable(one.name()), SourceErrors.printable(one.value())));
            found.put(result.resourceName(), values);
          });
    }
    return new Settings(found, errors);
  }

  /** Reads all ACLs. A source without an authorizer has none. */
  public List<Acl> acls() {
    DescribeAclsResponse response = describeAcls(AclBindingFilter.ANY);
    Errors error = response.error().error();
    if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
      throw SourceErrors.of("The mirror's user needs DESCRIBE on the cluster in the source.");
    }
    if (error != Errors.NONE && error != Errors.SECURITY_DISABLED) {
      throw SourceErrors.of("The source has rejected the request for its ACLs with " + error + ".");
    }
    if (SUBJECTS_OMITTED.equals(response.data().errorMessage())) { // a topic's ACLs could grant what these deny
      throw SourceErrors.of("The source has ACLs on subjects, which the Kafka protocol cannot list. Copy its ACLs with "
          + "`ottla backup --without-records` and `ottla restore --only-users`.");
    }
    return DescribeAclsResponse.aclBindings(response.acls()).stream().map(Source::named).toList();
  }

  DescribeAclsResponse describeAcls(AclBindingFilter filter) {
    return (DescribeAclsResponse) callAny(new DescribeAclsRequest.Builder(filter)).body();
  }

  private static Acl named(AclBinding acl) {
    return new Acl(acl.pattern().resourceType().name(), acl.pattern().name(), acl.pattern().patternType().name(),
        acl.entry().principal(), acl.entry().host(), acl.entry().operation().name(),
        acl.entry().permissionType().name());
  }

  @Override
  public void close() {
    client.close();
  }
}
