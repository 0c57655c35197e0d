package io.ottla.broker.lifecycle;

import io.ottla.common.config.Durability;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.ReplicaLimit;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.wire.broker.EndpointWire;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.broker.StoredCopy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Registers the broker with the active controller, and retries until the controller accepts the registration or rejects
 * it permanently. Used only by the start-up thread.
 */
public final class Registrar {
  private static final Logger LOG = LoggerFactory.getLogger(Registrar.class);
  private static final long RETRY_MS = 200;
  private static final long NO_EPOCH = -1;

  private final NodeConfig config;
  private final ControllerCalls controllers;
  private final BrokerSession session;
  private final UUID incarnation;

  /**
   * @param incarnation a random id of this process start, so that a retried registration gets the same broker epoch
   */
  public Registrar(NodeConfig config, ControllerCalls controllers, BrokerSession session, UUID incarnation) {
    this.config = config;
    this.controllers = controllers;
    this.session = session;
    this.incarnation = incarnation;
  }

  /** Classifies this restart by whether the logs may have lost data. The worst log directory decides. */
  public static RestartClass restartClass(Collection<StartedDirectory> directories) {
    RestartClass worst = RestartClass.CLEAN;
    boolean any = false;
    for (StartedDirectory directory : directories) {
      if (directory.affectsRestartClass()) {
        RestartClass one = restartClass(directory);
        worst = one.compareTo(worst) > 0 ? one : worst;
        any = true;
      }
    }
    return any ? worst : RestartClass.LOSSY;
  }

  private static RestartClass restartClass(StartedDirectory directory) {
    DirectoryState.Registration previous = directory.manifest().registration();
    if (previous == null || !directory.intact()) {
      return RestartClass.LOSSY;
    }
    if (directory.cleanShutdownEpoch() == previous.brokerEpoch()) {
      return RestartClass.CLEAN;
    }
    boolean cacheIntact = previous.isCacheIntact(directory.machine());
    return previous.durability() == Durability.SYNC || cacheIntact ? RestartClass.CRASH_DURABLE : RestartClass.LOSSY;
  }

  /**
   * Returns the lowest broker epoch stored in any log directory, so that the broker's logs count as stale if one
   * directory missed a registration.
   */
  private static long previousEpoch(Collection<StartedDirectory> directories) {
    long oldest = Long.MAX_VALUE;
    for (StartedDirectory directory : directories) {
      if (directory.affectsRestartClass()) {
        DirectoryState.Registration previous = directory.manifest().registration();
        oldest = Math.min(oldest, previous == null ? NO_EPOCH : previous.brokerEpoch());
      }
    }
    return oldest == Long.MAX_VALUE ? NO_EPOCH : oldest;
  }

  /**
   * Registers the broker. Returns once the controller has accepted the registration and the new epoch is durable in
   * every directory.
   *
   * @param directories the log directories, at least one
   * @param clusterId the cluster id stored in the directories, or null if they have none yet
   * @param copy the newest copy of the metadata in the directories, or null
   * @throws OttlaException if the controller rejects the registration permanently
   */
  public void register(List<StartedDirectory> directories, @Nullable String clusterId, @Nullable StoredCopy copy)
      throws InterruptedException {
    RestartClass restartClass = restartClass(directories);
    accepted(directories, clusterId, restartClass, registerWithRetries(request(directories, clusterId, restartClass,
        BucketIdentity.announce(ReplicaLimit.featuresFor(Runtime.getRuntime().maxMemory()),
            Objects.toString(config.remoteStorage().url(), null)),
        copy)));
  }

  RegisterBrokerRequest request(List<StartedDirectory> directories, @Nullable String clusterId,
      RestartClass restartClass) {
    return request(directories, clusterId, restartClass, MetadataLevel.FEATURES, null);
  }

  RegisterBrokerRequest request(List<StartedDirectory> directories, @Nullable String clusterId,
      RestartClass restartClass, SortedMap<String, FeatureRange> features, @Nullable StoredCopy copy) {
    return new RegisterBrokerRequest(clusterId, session.brokerId(), incarnation,
        directories.stream().map(StartedDirectory::id).toList(), endpoints(), config.broker().rack(),
        previousEpoch(directories), restartClass, config.broker().durability().settingValue(), features,
        directories.stream().flatMap(directory -> directory.manifest().replicas().stream())
            .map(TopicIdPartition::topicId).distinct().sorted().toList(),
        copy);
  }

  void accepted(List<StartedDirectory> directories, @Nullable String clusterId, RestartClass restartClass,
      RegisterBrokerResponse response) {
    if (clusterId != null && !clusterId.equals(response.clusterId())) {
      throw new OttlaException(ErrorCode.INVALID_CLUSTER_ID,
          "the controllers belong to cluster " + response.clusterId() + ", but this broker's log directories belong "
              + "to " + clusterId);
    }
    // A stored registration makes the next restart look intact, so a loss must be recorded first.
    for (StartedDirectory directory : directories) {
      if (restartClass == RestartClass.LOSSY && !directory.manifest().isNew()) {
        directory.manifest().incomplete().addAll();
      }
    }
    // The registration must be durable before the broker requests to be unfenced.
    for (StartedDirectory directory : directories) {
      directory.manifest().store(new DirectoryState.Registration(response.brokerEpoch(),
          config.broker().durability(), directory.machine()));
    }
    session.joined(response.clusterId());
    session.registered(response.brokerEpoch());
    LOG.info("event=registered broker={} brokerEpoch={} restartClass={} cluster={} directories={}", session.brokerId(),
        response.brokerEpoch(), restartClass, response.clusterId(), directories.size());
  }

  private RegisterBrokerResponse registerWithRetries(RegisterBrokerRequest request) throws InterruptedException {
    ErrorCode lastLoggedCode = null;
    while (!session.stopping()) {
      try {
        return controllers.register(request);
      } catch (OttlaException e) {
        if (isFinal(e.code())) {
          throw e;
        }
        if (e.code() != lastLoggedCode) {
          LOG.atLevel(e.code() == ErrorCode.WOULD_LOSE_DATA ? Level.ERROR : Level.INFO)
              .log("event=registration_waits code={} reason=\"{}\"", e.code(), e.getMessage());
        }
        lastLoggedCode = e.code();
        session.pause(RETRY_MS);
      }
    }
    throw new InterruptedException("stopping");
  }

  static boolean isFinal(ErrorCode code) {
    return switch (code) {
      case INVALID_CLUSTER_ID, INVALID_REQUEST, INVALID_CONFIG, NOT_AUTHORIZED -> true;
      default -> false;
    };
  }

  private List<EndpointWire> endpoints() {
    var client = config.advertised(Endpoint.CLIENT);
    var internal = config.advertised(Endpoint.INTERNAL);
    List<EndpointWire> endpoints =
        new ArrayList<>(List.of(new EndpointWire(Endpoint.CLIENT, client.host(), client.port()),
            new EndpointWire(Endpoint.INTERNAL, internal.host(), internal.port()),
            new EndpointWire(Endpoint.MANAGEMENT, internal.host(), config.managementPort())));
    config.kafkaListeners().stream().map(listener -> config.advertised(listener.name()))
        .forEach(kafka -> endpoints.add(new EndpointWire(kafka.name(), kafka.host(), kafka.port())));
    return endpoints;
  }

  /**
   * The state of one log directory after recovery, which shows whether the restart may have lost data.
   *
   * @param manifest the state persisted in the directory
   * @param machine identifies the current OS boot and mount, or is empty if unknown
   * @param cleanShutdownEpoch the broker epoch in the clean-shutdown marker, or -1 if there is no marker
   * @param intact whether recovery found no corruption and every replica in the manifest is present
   * @param affectsRestartClass whether the directory counts towards the {@link RestartClass}; false for a new
   *     directory, and for a failed directory whose replicas have since been re-created in other directories
   */
  public record StartedDirectory(UUID id, DirectoryState manifest, String machine, long cleanShutdownEpoch,
      boolean intact, boolean affectsRestartClass) {}
}
