package io.ottla.broker.runtime;

import io.ottla.broker.catalog.MetadataListener;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.maintenance.StorageFailureHandler;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write-ahead record of the cluster's broker ids in each log directory. It must receive each change before the
 * replicas do, so that a leader stores the id of a new broker before that broker can copy its log. A quorum recovery
 * can then follow these ids from the brokers in an outdated copy of the metadata to every broker that has records.
 */
final class KnownBrokers implements MetadataListener {
  private static final Logger LOG = LoggerFactory.getLogger(KnownBrokers.class);

  private final BrokerSession session;
  private final List<LogDir> dirs;
  private final StorageFailureHandler failures;
  private final DirectoryTasks tasks = new DirectoryTasks(DirectoryTasks::onThreads);
  private final Map<LogDir, Members> stored = new ConcurrentHashMap<>();
  private final Set<LogDir> full = ConcurrentHashMap.newKeySet();

  /** @param complete false during a quorum recovery, whose metadata may lack brokers */
  private record Members(Set<Integer> ids, boolean complete) {}

  KnownBrokers(BrokerSession session, List<LogDir> dirs, StorageFailureHandler failures) {
    this.session = session;
    this.dirs = dirs;
    this.failures = failures;
    tasks.boundWaits();
  }

  /** Ignores the old metadata that a starting broker replays. A write that is not possible is retried next time. */
  @Override
  public void onDelta(MetadataDelta delta) {
    MetadataImage image = delta.image();
    long registration = session.brokerEpoch();
    if (registration == BrokerSession.NO_EPOCH || image.index() < registration) {
      return;
    }
    tasks.collectCompleted();
    Members members = new Members(Set.copyOf(image.brokers().keySet()), !QuorumRecovery.inProgress(image));
    for (LogDir dir : dirs) {
      if (dir.isOnline() && !members.equals(stored.get(dir))) {
        tasks.run(dir, List.of(), () -> store(dir, members));
      }
    }
  }

  private void store(LogDir dir, Members members) {
    try {
      SortedSet<Integer> before = dir.manifest().knownBrokers();
      SortedSet<Integer> next = new TreeSet<>(members.ids());
      if (!members.complete()) {
        next.addAll(before);
      }
      if (!next.equals(before)) {
        dir.manifest().storeKnownBrokers(next);
      }
      stored.put(dir, members);
      full.remove(dir);
    } catch (LogFailedException e) {
      failures.directoryFailed(dir, e);
    } catch (OttlaException e) {
      if (full.add(dir)) {
        LOG.warn("event=known_brokers_not_stored directory={} reason=\"{}\"", dir, e.getMessage());
      }
    }
  }

  /** Returns the ids that any online directory has stored. Reads files, and may be called on any thread. */
  List<Integer> read() {
    SortedSet<Integer> ids = new TreeSet<>();
    for (LogDir dir : dirs) {
      try {
        if (dir.isOnline()) {
          ids.addAll(dir.manifest().knownBrokers());
        }
      } catch (LogFailedException e) {
        failures.directoryFailed(dir, e);
      }
    }
    return List.copyOf(ids);
  }
}
