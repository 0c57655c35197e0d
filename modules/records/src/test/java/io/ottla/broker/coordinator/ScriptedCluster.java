package io.ottla.broker.coordinator;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Three brokers as broker 1 sees them, with scripted coordinators. Time advances only during a back-off. */
public final class ScriptedCluster {
  public final MetadataLog log = MetadataLog.withBrokers(3);
  public final BrokerView view = new MetadataLogView(1, log) {
    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      nowMs += timeout.toMillis();
      return false;
    }
  };
  public long nowMs;
  public int attempts;
  private final Deque<String> script = new ArrayDeque<>();

  /** Creates an internal topic whose partitions broker 1 leads. */
  public UUID create(InternalTopic topic, int partitions) {
    UUID id = log.create(topic.usualName(), partitions, 1, 2, 3);
    log.add(new ConfigRecord(ConfigResource.CLUSTER, topic.idSetting(), id.toString()));
    return id;
  }

  /** @param responses error codes or OK, separated by spaces; the last one is repeated */
  public void script(String responses) {
    script.clear();
    script.addAll(Arrays.asList(responses.split(" +")));
    attempts = 0;
  }

  /** Returns the next scripted response. */
  public <A> CompletableFuture<A> respond(A success) {
    attempts++;
    String next = script.size() > 1 ? script.remove() : script.element();
    return next.equals("OK") ? CompletableFuture.completedFuture(success)
        : CompletableFuture.failedFuture(ErrorCode.valueOf(next).exception("injected"));
  }

  /** Returns the error code of a request, or OK. */
  public static String outcome(Supplier<?> request) {
    try {
      var _ = request.get();
      return "OK";
    } catch (OttlaException e) {
      return e.code().name();
    }
  }
}
