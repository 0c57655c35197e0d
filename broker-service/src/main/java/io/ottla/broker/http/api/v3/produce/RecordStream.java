package io.ottla.broker.http.api.v3.produce;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.broker.gateway.AccessCheck;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.AnyHostProtocol;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request that brings records for as long as its client likes. The thread of the request reads them; another one
 * writes together what has come meanwhile, and reports it at once. When too much waits, nothing more is read. One use.
 */
final class RecordStream {
  private static final Logger LOG = LoggerFactory.getLogger(RecordStream.class);
  /** As long as other proxies let a client stay. */
  static final long MAX_MS = 24 * 60 * 60 * 1_000L;
  /** How often it is looked whether the stream has to end, while nothing comes. */
  private static final long LOOK_MS = 250;
  /** How much of the records' text may wait. */
  private static final int MAX_WAITING_BYTES = 1024 * 1024;
  /** What waits exists as text, as its parts, and as objects. */
  private static final int COPIES = 4;
  /** What even the smallest record takes beside its text. */
  private static final int OBJECTS_BYTES = 256;

  private final HttpServletRequest request;
  private final OutputStream out;
  private final DocumentProducer producer;
  private final AccessCheck check;
  private final Services services;
  private final HeldMemory memory;
  private final long endMs;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MAX_WAITING_BYTES);
  private volatile boolean over;

  record Services(ObjectMapper json, MemoryBudget budget, MonotonicClock clock, int maxRecords) {}

  /**
   * @param document null at the end
   * @param bytes of the room for what waits
   * @param held memory for it
   */
  private record Arrival(@Nullable RecordDocument document, int bytes, long held) {
    static Arrival of(@Nullable RecordDocument document) {
      return new Arrival(document, 0, 0);
    }
  }

  /** @param memory holds what waits */
  RecordStream(HttpServletRequest request, OutputStream out, DocumentProducer producer, AccessCheck check,
      Services services,
      HeldMemory memory) {
    this.request = request;
    this.out = out;
    this.producer = producer;
    this.check = check;
    this.services = services;
    this.memory = memory;
    this.endMs = services.clock().millis() + MAX_MS;
  }

  /** Writes and reports until the client ends, or the stream has to. */
  void run(DocumentReader documents) throws InterruptedException {
    AnyHostProtocol.setReadTimeout(request, (int) MAX_MS);
    Thread reporter = NodeThreads.startVirtual("ottla-record-reports", this::report);
    try {
      read(documents);
    } finally {
      arrivals.add(Arrival.of(null));
      await(reporter);
    }
  }

  /** The answer must not be written any more once the request is over. */
  private static void await(Thread reporter) {
    boolean interrupted = false;
    while (reporter.isAlive()) {
      try {
        reporter.join();
      } catch (InterruptedException e) {
        interrupted = true;
        reporter.interrupt();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(DocumentReader documents) throws InterruptedException {
    try {
      for (byte[] json = documents.next(); json != null && !over; json = documents.next()) {
        int bytes = Math.min(json.length + OBJECTS_BYTES, MAX_WAITING_BYTES);
        room.acquire(bytes);
        long held = (long) COPIES * json.length + OBJECTS_BYTES;
        memory.add(held);
        arrivals.add(new Arrival(RecordDocument.read(json, false), bytes, held));
      }
    } catch (OttlaException e) {
      arrivals.add(Arrival.of(RecordDocument.refused(null, e)));
    } catch (IOException e) {
      LOG.debug("event=record_stream_broke_off", e);
    }
  }

  private void report() {
    boolean finished = false;
    try {
      do {
        Arrival first = arrivals.poll(LOOK_MS, TimeUnit.MILLISECONDS);
        finished = first != null && report(first);
      } while (!finished && mayGoOn());
    } catch (IOException e) {
      LOG.debug("event=record_stream_client_gone", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!finished) {
        over = true;
        room.release(MAX_WAITING_BYTES);
        AnyHostProtocol.endInput(request);
      }
    }
  }

  /** Writes and reports what has arrived; true when that was all. */
  private boolean report(Arrival first) throws IOException {
    List<Arrival> arrived = new ArrayList<>(List.of(first));
    arrivals.drainTo(arrived, services.maxRecords() - 1);
    List<RecordDocument> documents = arrived.stream().map(Arrival::document).filter(Objects::nonNull).toList();
    try (HeldMemory batches = services.budget().open(MemoryUse.PRODUCE)) {
      say(producer.write(documents, batches));
    } catch (RuntimeException e) {
      LOG.error("event=request_failed path={}", request.getRequestURI(), e);
      say(List.of(new RecordReport.Failed(null, 500, "Internal server error.", "unknown")));
    }
    for (Arrival one : arrived) {
      memory.add(-one.held());
      room.release(one.bytes());
    }
    return arrived.getLast().document() == null;
  }

  private void say(List<? extends RecordReport> reports) throws IOException {
    for (RecordReport report : reports) {
      if (report instanceof RecordReport.Failed failed) {
        ApiFilter.countError(request, failed.errorCode());
      }
      out.write(services.json().writeValueAsBytes(report));
      out.write('\n');
    }
    out.flush();
  }

  private boolean mayGoOn() throws IOException {
    try {
      check.run();
    } catch (OttlaException e) {
      say(List.of(new RecordReport.Failed(null, HttpError.of(e.code()).errorCode(), e.getMessage(), "refused")));
      return false;
    }
    if (producer.isStopping()) {
      say(List.of(new RecordReport.Failed(null, 50302, "This broker is stopping; go on at another one.", "refused")));
      return false;
    }
    if (services.clock().millis() >= endMs) {
      say(List.of(new RecordReport.Failed(null, 408, "Streaming connection open for longer than allowed", "refused")));
      return false;
    }
    return true;
  }
}
