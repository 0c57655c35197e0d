package io.ottla.broker.http.console;

import io.ottla.broker.admin.monitor.ClusterEvent;
import io.ottla.broker.admin.monitor.EventFeed;
import io.ottla.broker.admin.monitor.PartitionSummary;
import io.ottla.broker.http.api.EventWriter;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.Authentication;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes an {@link EventFeed} as server-sent events, on one virtual thread. The thread polls the feed, so the metadata
 * thread does no work for a stream, and a slow client has no queue: it falls behind until it receives a reset.
 */
final class ClusterEventStream extends EventWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterEventStream.class);
  private static final long POLL_MS = 100;

  private final EventFeed feed;
  private final Authentication authentication;
  private final ObjectMapper json;
  private final Function<OttlaException, String> errors;
  private final MonotonicClock clock;

  /** @param errors formats an error body */
  ClusterEventStream(EventFeed feed, Authentication authentication, StreamedResponse response, ObjectMapper json,
      Function<OttlaException, String> errors, MonotonicClock clock) {
    super(response);
    this.feed = feed;
    this.authentication = authentication;
    this.json = json;
    this.errors = errors;
    this.clock = clock;
  }

  /** Streams until the client disconnects, its credentials become invalid, or {@code mustEnd} holds. Never throws. */
  void run(long keepAliveMs, BooleanSupplier mustEnd) {
    try {
      try {
        stream(keepAliveMs, mustEnd);
      } catch (OttlaException e) {
        writeEvent("failure", null, errors.apply(e));
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("event=event_stream_closed reason=\"{}\"", e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("event=event_stream_failed", e);
    }
  }

  private void stream(long keepAliveMs, BooleanSupplier mustEnd) throws IOException {
    write("retry: 1000\nid: " + feed.index() + "\n\n");
    long flushedBytes = 0;
    long flushedMs = clock.millis();
    while (!isClientGone() && !mustEnd.getAsBoolean()) {
      authentication.revalidate();
      feed.poll(this::send);
      if (clock.millis() - flushedMs >= keepAliveMs) {
        keepAlive();
      }
      if (bytesWritten() > flushedBytes) {
        flush();
        flushedBytes = bytesWritten();
        flushedMs = clock.millis();
      }
      Futures.sleep(POLL_MS);
    }
  }

  private void send(ClusterEvent event, @Nullable Long id) throws IOException {
    String name = switch (event) {
      case ClusterEvent.TopicChanged _ -> "topic";
      case PartitionSummary _ -> "partition";
      case ClusterEvent.KeysRemapped _ -> "key_order";
      case ClusterEvent.BrokerChanged _ -> "broker";
      case ClusterEvent.QuorumChanged _ -> "quorum";
      case ClusterEvent.Reset _ -> "reset";
    };
    writeEvent(name, id == null ? null : id.toString(), json.writeValueAsString(event));
  }

  /** Closes the connection. Never throws, because an uncaught exception would stop the node. */
  @Override
  public void close() {
    try {
      super.close();
    } catch (RuntimeException e) {
      LOG.error("event=event_stream_failed", e);
    }
  }
}
