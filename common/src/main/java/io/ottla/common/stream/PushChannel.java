package io.ottla.common.stream;

import java.nio.ByteBuffer;

/** A peer's connection, on which the server can send messages that the peer has not requested. Thread-safe. */
public interface PushChannel {
  /**
   * Sends a message that has no response. It is lost if the connection ends.
   *
   * @param sent runs when the message has left the send queue or is discarded; no later message can overtake it then
   */
  void push(Runnable sent, ByteBuffer... body);
}
