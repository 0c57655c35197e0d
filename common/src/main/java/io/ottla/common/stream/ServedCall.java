package io.ottla.common.stream;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server-side handle of a peer's request, through which exactly one response is sent. Thread-safe. */
public final class ServedCall {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);

  private final CertifiedNode caller;
  private final PushChannel channel;
  private final Responder responder;
  private final Runnable done;
  private final AtomicBoolean responded = new AtomicBoolean();

  @FunctionalInterface
  interface Responder {
    /** Sends a response, and runs {@code done} when it has been sent or the caller no longer waits for it. */
    void send(int kind, Runnable done, ByteBuffer... body);
  }

  ServedCall(CertifiedNode caller, PushChannel channel, Responder responder, Runnable done) {
    this.caller = caller;
    this.channel = channel;
    this.responder = responder;
    this.done = done;
  }

  /** Returns the caller's identity according to its certificate. */
  public CertifiedNode caller() {
    return caller;
  }

  /** Returns the request's connection. */
  public PushChannel channel() {
    return channel;
  }

  /** Work that responds to a request, either immediately or later. */
  @FunctionalInterface
  public interface Work {
    /** Runs the work. Throwing an {@link OttlaException} rejects the request. */
    void run() throws IOException, InterruptedException;
  }

  /** Runs work for this request, and sends an error response if the work throws. */
  public void serve(Work work) {
    try {
      work.run();
    } catch (OttlaException e) {
      reject(e.code(), e.getMessage());
    } catch (InterruptedException e) {
      reject(ErrorCode.INDETERMINATE, "this broker is stopping");
    } catch (IOException | RuntimeException e) {
      LOG.error("event=internal_call_failed path={}", StreamServer.PATH, e);
      reject(ErrorCode.INTERNAL, "internal error");
    }
  }

  /** Sends a successful response. The buffers are read later and must not be modified. */
  public void respond(ByteBuffer... body) {
    send(PendingCalls.DONE, body);
  }

  public void reject(ErrorCode code, String message) {
    send(PendingCalls.REJECTED, ByteBuffer.wrap(WireJson.write(new ErrorReply(code, message, null))));
  }

  private void send(int kind, ByteBuffer... body) {
    if (responded.compareAndSet(false, true)) {
      responder.send(kind, done, body);
    }
  }
}
