package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the active controller does by itself. Every task follows from the image and the sessions, and is due until its
 * records are in the log. Large ones take several entries, with a pause after each, so that the thread gets back to the
 * quorum's heartbeats. One thread.
 */
final class PeriodicTasks {
  /** An entry of so many records is followed by a pause. */
  private static final int LARGE_ENTRY_RECORDS = 500;
  /** Long enough for the caller to do other work, shorter than a tick. */
  private static final long REST_MS = 5;

  private final ControlSettings settings;
  private final BrokerSessions sessions;
  private final BrokerControl brokers;
  private final int maxEntryRecords;
  private final ReassignmentTasks replicas;
  /** The index of an image that has all settings; settings are looked for anew only in a newer one. */
  private long configsCompleteAt = -1;
  private boolean electionsDue = true;
  private long lastBalanceMs;
  private List<MetadataRecord> offeredBalance = List.of();
  private long restUntilMs;

  PeriodicTasks(ControlSettings settings, BrokerSessions sessions, BrokerControl brokers, int maxEntryRecords,
      long nowMs) {
    this.settings = settings;
    this.sessions = sessions;
    this.brokers = brokers;
    this.maxEntryRecords = maxEntryRecords;
    this.replicas = new ReassignmentTasks(maxEntryRecords);
    this.lastBalanceMs = nowMs;
    this.restUntilMs = nowMs;
  }

  /** The next entry that is due, empty when there is none or during a pause. */
  Optional<List<MetadataRecord>> next(MetadataImage image, long nowMs) {
    sessions.look(nowMs);
    if (nowMs < restUntilMs) {
      return Optional.empty();
    }
    return missingConfigs(image).or(() -> fencing(image, nowMs)).or(() -> elections(image))
        .or(() -> unlessEmpty(replicas.completions(image))).or(() -> unlessEmpty(replicas.drain(image)))
        .or(() -> balance(image, nowMs));
  }

  /** A broker was unfenced, or settings changed: leaderless partitions may have found their leader. */
  void electionsMayBeDue() {
    electionsDue = true;
  }

  /** An entry of any origin is in the log. */
  void appended(MetadataDelta delta, List<MetadataRecord> records, long nowMs) {
    replicas.appended(delta);
    if (records.size() >= LARGE_ENTRY_RECORDS) {
      restUntilMs = nowMs + REST_MS;
    }
    if (!offeredBalance.isEmpty() && records.equals(offeredBalance)) {
      offeredBalance = List.of();
      lastBalanceMs = nowMs;
    }
  }

  /** Settings that the cluster does not have yet, or has with an unusable value. A cluster without any is new. */
  private Optional<List<MetadataRecord>> missingConfigs(MetadataImage image) {
    if (image.index() == configsCompleteAt) {
      return Optional.empty();
    }
    List<MetadataRecord> records = new ArrayList<>();
    settings.clusterConfigs().forEach((key, value) -> {
      if (image.clusterConfig(key).filter(stored -> isUsable(key, stored) || !isUsable(key, value)).isEmpty()) {
        records.add(new ConfigRecord(ConfigResource.CLUSTER, key, value));
      }
    });
    if (!records.isEmpty() && image.configs(ConfigResource.CLUSTER).isEmpty() && image.level() == MetadataLevel.FIRST) {
      records.addAll(0, FeatureControl.beginning(image, settings.administrator()));
    }
    if (records.isEmpty()) {
      configsCompleteAt = image.index();
    }
    return unlessEmpty(records);
  }

  private static boolean isUsable(String key, String value) {
    return TopicConfigs.keyOfDefault(key).flatMap(known -> known.problem(value)).isEmpty();
  }

  /** One broker at a time, each against the image after the one before. */
  private Optional<List<MetadataRecord>> fencing(MetadataImage image, long nowMs) {
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() && !sessions.isLive(broker.brokerId(), nowMs)) {
        return Optional.of(brokers.fence(image, broker));
      }
    }
    return Optional.empty();
  }

  /** Looked for again after each entry, which also covers one that was not appended. */
  private Optional<List<MetadataRecord>> elections(MetadataImage image) {
    if (!electionsDue) {
      return Optional.empty();
    }
    BoundedEntry due = new BoundedEntry(maxEntryRecords);
    LeaderAndIsrUpdates.dueElections(image, due);
    electionsDue = !due.records().isEmpty();
    return unlessEmpty(due.records());
  }

  private Optional<List<MetadataRecord>> balance(MetadataImage image, long nowMs) {
    boolean due = settings.balanceIntervalMs() > 0 && nowMs - lastBalanceMs >= settings.balanceIntervalMs();
    if (!due) {
      return Optional.empty();
    }
    offeredBalance = PreferredLeaderBalancer.moves(image, settings.imbalancePercent(),
        id -> sessions.unfencedForMs(id, nowMs) >= settings.balanceMinUnfencedMs());
    if (offeredBalance.isEmpty()) {
      lastBalanceMs = nowMs;
    }
    return unlessEmpty(offeredBalance);
  }

  private static Optional<List<MetadataRecord>> unlessEmpty(List<MetadataRecord> records) {
    return records.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(records));
  }
}
