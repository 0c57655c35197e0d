package io.ottla.broker.queue;

import io.ottla.broker.queue.core.ShareAction;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * The share sessions of one connection. A session ends with its connection, so no other connection or principal can
 * use it. Not thread-safe: a connection executes one request at a time.
 */
public final class ShareSessions implements AutoCloseable {
  private static final int MAX_SESSIONS = 16;
  /** How long the response to the last request waits for the release of the session's records. */
  private static final long CLOSE_WAIT_MS = 5_000;
  /** Clients retry a rejected request immediately. */
  private static final long REJECTION_PAUSE_MS = 500;

  private final ShareServices services;
  private final ShareMemory memory;
  private final Access access;
  private final Map<Key, OpenShareSession> sessions = new HashMap<>(2);

  private record Key(String principal, String group, String member) {}

  ShareSessions(ShareServices services, ShareMemory memory, Access access) {
    this.services = services;
    this.memory = memory;
    this.access = access;
  }

  /**
   * Executes a request. Blocks.
   *
   * @param held is charged with the response
   * @param quota charges the bytes of a response to the user's quota, or returns false if the quota is exceeded
   * @throws OttlaException NOT_AUTHORIZED if the caller may not read the group
   */
  public ShareResult execute(RequestContext context, ShareRequest request, HeldMemory held, LongPredicate quota) {
    requireAccess(context, request);
    Key key = new Key(context.caller().principal(), request.group(), request.member());
    OpenShareSession existing = sessions.get(key);
    if (existing != null) {
      existing.forwardAs(context.caller());
    }
    ShareRequest.Fetch fetch = request.fetch();
    if (request.epoch() == ShareSession.OPEN && fetch != null) {
      close(key);
      if (sessions.size() == MAX_SESSIONS) {
        return limitReached(key, request);
      }
      sessions.put(key, new OpenShareSession(services, context.caller(), memory, access.limitedUser(context),
          request.group(), request.member()));
    } else if (request.epoch() == ShareSession.OPEN) {
      return ShareResult.SessionError.INVALID_EPOCH;
    }
    OpenShareSession session = sessions.get(key);
    boolean last = request.epoch() == ShareSession.CLOSE;
    if (session == null) {
      return ShareResult.SessionError.NOT_FOUND;
    }
    if (!last && request.epoch() != ShareSession.OPEN && !session.state.advance(request.epoch())) {
      return ShareResult.SessionError.INVALID_EPOCH;
    }
    if (fetch != null && !last && !(session.state.update(fetch.added(), fetch.forgotten()) && session.charge())) {
      return limitReached(key, request);
    }
    try {
      return new ShareExchange(services, session, access, context, request, held).run(quota);
    } finally {
      if (last) {
        sessions.remove(key);
        // The Java client ends a session with a fetch if its partitions have moved, while the application continues.
        Futures.await(session.close(fetch == null ? ShareAction.CLOSE : ShareAction.DETACH), CLOSE_WAIT_MS);
      } else {
        var _ = session.release(fetch == null ? List.of() : moved(fetch.forgotten()), ShareAction.DETACH);
        if (!session.charge()) {
          close(key); // acknowledgements have split the session's ranges; the next request gets NOT_FOUND
        }
      }
    }
  }

  private void requireAccess(RequestContext context, ShareRequest request) {
    try {
      access.require(context, AclOperation.READ, ResourceType.GROUP, request.group());
    } catch (OttlaException e) {
      // Clients advance the epoch after these errors, and the consumer keeps its records if the error is temporary.
      OpenShareSession session = sessions.get(new Key(context.caller().principal(), request.group(), request.member()));
      if (session != null) {
        session.state.advance(request.epoch());
      }
      pause(request);
      throw e;
    }
  }

  /** Returns the partitions that another broker leads. Clients send no acknowledgements to a former leader. */
  private List<TopicIdPartition> moved(List<TopicIdPartition> partitions) {
    MetadataImage image = services.view().image();
    return partitions.stream().filter(one -> image.partition(one.topicId(), one.partition())
        .filter(state -> state.leader() != services.view().brokerId()).isPresent()).toList();
  }

  private ShareResult limitReached(Key key, ShareRequest request) {
    close(key);
    pause(request);
    return ShareResult.SessionError.LIMIT_REACHED;
  }

  private static void pause(ShareRequest request) {
    ShareRequest.Fetch fetch = request.fetch();
    Futures.sleep(fetch == null ? 0 : Math.min(fetch.maxWaitMs(), REJECTION_PAUSE_MS));
  }

  private void close(Key key) {
    OpenShareSession session = sessions.remove(key);
    if (session != null) {
      var _ = session.close(ShareAction.DETACH);
    }
  }

  /** Ends the sessions of a closed connection. Does not block. */
  @Override
  public void close() {
    List.copyOf(sessions.keySet()).forEach(this::close);
  }
}
