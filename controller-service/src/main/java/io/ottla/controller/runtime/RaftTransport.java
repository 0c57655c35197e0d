package io.ottla.controller.runtime;

import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.Voter;
import java.util.List;

/**
 * Sends Raft requests to peers. A request may be lost, delayed, reordered or delivered a few times, but the transport
 * itself never retries it. Implementations are thread-safe.
 */
public interface RaftTransport extends AutoCloseable {
  /**
   * Sends a request without blocking. The handler is called at most once, on another thread, when the reply arrives or
   * when it is certain that none will.
   */
  void send(RaftMessage.Request request, ReplyHandler handler);

  /** Sets the peers that requests may be sent to, and closes the connections to all others. Does not block. */
  void peers(List<Voter> peers);

  @Override
  void close();

  interface ReplyHandler {
    void onReply(RaftMessage.Reply reply);

    /** Called when it is certain that no reply will arrive. */
    void onLost();
  }
}
