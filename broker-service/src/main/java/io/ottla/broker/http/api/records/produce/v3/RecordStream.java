package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.ObjectMapper;

/**
 * A producer-consumer pipeline for one streaming request. The request's thread parses records. A second thread
 * produces all queued records as a batch and reports the results immediately. A full queue applies backpressure.
 */
final class RecordStream {
  private static final Logger LOG = LoggerFactory.getLogger(RecordStream.class);
  /** The maximum duration of a streaming produce request, as in other Kafka REST proxies. */
  static final long MAX_MS = 24 * 60 * 60 * 1_000L;
  /** How often an idle produce stream checks for revoked access, broker shutdown and its maximum duration. */
  private static final long CHECK_INTERVAL_MS = 250;
  private static final int MAX_QUEUED_BYTES = 1024 * 1024;
  /** A queued record's memory as a multiple of its JSON length. It is held as text, as parsed fields and as objects. */
  private static final int COPIES = 4;
  /** The heap overhead in bytes of a queued record, in addition to its JSON text. */
  static final int OBJECTS_BYTES = 256;

  private final HttpServletRequest request;
  private final OutputStream out;
  private final DocumentProducer producer;
  private final AccessCheck check;
  private final Services services;
  private final HeldMemory memory;
  private final long endMs;
  private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(MAX_QUEUED_BYTES);
  private volatile boolean ended;

  record Services(ObjectMapper json, MonotonicClock clock, int maxRecords) {}

  /**
   * An entry in the queue from the parsing thread to the producing thread.
   *
   * @param document the parsed record, or null at the end of the stream
   * @param bytes the bytes that the entry takes from the queue's capacity
   * @param held the bytes that the entry takes from the memory budget
   */
  private record Arrival(@Nullable RecordDocument document, int bytes, long held) {
    static Arrival of(@Nullable RecordDocument document) {
      return new Arrival(document, 0, 0);
    }
  }

  /**
   * @param memory is charged for the queued records
   */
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

  /** Produces the streamed records and writes their results, until the client or the broker ends the stream. */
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

  /** Joins the thread that writes results, even if interrupted, because it must not write after the request ends. */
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
      for (byte[] json = documents.next(); json != null && !ended; json = documents.next()) {
        int bytes = Math.min(json.length + OBJECTS_BYTES, MAX_QUEUED_BYTES);
        capacity.acquire(bytes);
        long held = (long) COPIES * json.length + OBJECTS_BYTES;
        memory.add(held);
        arrivals.add(new Arrival(RecordDocument.read(json, false), bytes, held));
      }
    } catch (OttlaException e) {
      arrivals.add(Arrival.of(RecordDocument.rejected(null, e)));
    } catch (ZipException | EOFException e) {
      arrivals.add(Arrival.of(RecordDocument.rejected(null,
          ErrorCode.MALFORMED_BODY.exception("The body is truncated or does not match its Content-Encoding."))));
    } catch (IOException e) {
      LOG.debug("event=record_stream_broke_off type={}", e.getClass().getName());
    }
  }

  private void report() {
    boolean finished = false;
    try {
      do {
        Arrival first = arrivals.poll(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        finished = first != null && report(first);
      } while (!finished && mayContinue());
    } catch (IOException e) {
      LOG.debug("event=record_stream_client_gone type={}", e.getClass().getName());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!finished) {
        ended = true;
        capacity.release(MAX_QUEUED_BYTES);
        AnyHostProtocol.endInput(request);
      }
    }
  }

  /** Produces the queued records and writes their results to the response. Returns true at the end of the stream. */
  private boolean report(Arrival first) throws IOException {
    List<Arrival> arrived = new ArrayList<>(List.of(first));
    arrivals.drainTo(arrived, services.maxRecords() - 1);
    List<RecordDocument> documents = arrived.stream().map(Arrival::document).filter(Objects::nonNull).toList();
    try (HeldMemory batches = memory.openAnother()) {
      write(producer.write(documents, batches));
    } catch (RuntimeException e) {
      LOG.error("event=request_failed path={}", request.getRequestURI(), e);
      write(List.of(new RecordReport.Failed(null, 500, "Internal server error.", "unknown")));
    }
    for (Arrival one : arrived) {
      memory.add(-one.held());
      capacity.release(one.bytes());
    }
    return arrived.getLast().document() == null;
  }

  private void write(List<? extends RecordReport> reports) throws IOException {
    write(reports, services.json(), request, out);
  }

  /** Writes one line for each report, and counts the failures in the error metrics. */
  static void write(List<? extends RecordReport> reports, ObjectMapper json, HttpServletRequest request,
      OutputStream out) throws IOException {
    for (RecordReport report : reports) {
      if (report instanceof RecordReport.Failed failed) {
        ApiFilter.countError(request, failed.errorCode());
      }
      out.write(json.writeValueAsBytes(report));
      out.write('\n');
    }
    out.flush();
  }

  private boolean mayContinue() throws IOException {
    try {
      check.run();
    } catch (OttlaException e) {
      write(List.of(new RecordReport.Failed(null, HttpError.of(e.code()).errorCode(), e.getMessage(), "refused")));
      return false;
    }
    if (producer.isStopping()) {
      write(List.of(new RecordReport.Failed(null, 50302, "This broker is stopping; continue on another "
          + "broker.", "refused")));
      return false;
    }
    if (services.clock().millis() >= endMs) {
      write(
          List.of(new RecordReport.Failed(null, 408, "Streaming connection open for longer than allowed", "refused")));
      return false;
    }
    return true;
  }
}
