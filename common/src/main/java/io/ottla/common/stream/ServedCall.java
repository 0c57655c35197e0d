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

/** A peer's call, to be answered once. Any thread. */
public final class ServedCall {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);

  private final CertifiedNode caller;
  private final Way back;
  private final Runnable done;
  private final AtomicBoolean answered = new AtomicBoolean();

  /** Takes an answer to the caller. */
  @FunctionalInterface
  interface Way {
    /** @param done to be run once the answer is on its way, or the caller does not wait for it any more */
    void send(int kind, Runnable done, ByteBuffer... body);
  }

  ServedCall(CertifiedNode caller, Way back, Runnable done) {
    this.caller = caller;
    this.back = back;
    this.done = done;
  }

  /** Who the caller is by its certificate. */
  public CertifiedNode caller() {
    return caller;
  }

  /** Work that answers a call, now or later. */
  @FunctionalInterface
  public interface Work {
    /** An {@link OttlaException} refuses the call. */
    void run() throws IOException, InterruptedException;
  }

  /** Does work for this call, and tells the caller if that fails. */
  public void serve(Work work) {
    try {
      work.run();
    } catch (OttlaException e) {
      refuse(e.code(), e.getMessage());
    } catch (InterruptedException e) {
      refuse(ErrorCode.INDETERMINATE, "this broker is stopping");
    } catch (IOException | RuntimeException e) {
      LOG.error("event=internal_call_failed path={}", StreamServer.PATH, e);
      refuse(ErrorCode.INTERNAL, "internal error");
    }
  }

  /** Answers; the buffers are read later and not to be changed. */
  public void answer(ByteBuffer... body) {
    send(PendingCalls.DONE, body);
  }

  public void refuse(ErrorCode code, String message) {
    send(PendingCalls.REFUSED, ByteBuffer.wrap(WireJson.write(new ErrorReply(code, message, null))));
  }

  private void send(int kind, ByteBuffer... body) {
    if (answered.compareAndSet(false, true)) {
      back.send(kind, done, body);
    }
  }
}
