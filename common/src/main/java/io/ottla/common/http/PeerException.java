package io.ottla.common.http;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a request to a peer produced no response. */
public final class PeerException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean sent;
  private final boolean refused;

  private PeerException(boolean sent, boolean refused, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.sent = sent;
    this.refused = refused;
  }

  /** Returns an exception for a request that the peer definitely did not process, such as after a failed connect. */
  public static PeerException notSent(boolean refused, String message, @Nullable Throwable cause) {
    return new PeerException(false, refused, message, cause);
  }

  /** Returns an exception for a request that was or may have been sent. */
  public static PeerException noResponse(String message, @Nullable Throwable cause) {
    return new PeerException(true, false, message, cause);
  }

  /** Returns true if the peer may have processed the request, and false if it definitely did not. */
  public boolean mayHaveBeenSent() {
    return sent;
  }

  /** Returns true if the connection was refused, which means that no process is listening at the address. */
  public boolean wasRefused() {
    return refused;
  }
}
