package io.ottla.common.access;

import io.ottla.common.security.Caller;
import java.util.List;

/** For whom a thread works: for one client, or for several whose records go together. Threads that it starts do so for the same. */
public final class Clients {
  private static final ThreadLocal<List<Caller>> CURRENT = new InheritableThreadLocal<>() {
    @Override
    protected List<Caller> initialValue() {
      return List.of();
    }
  };

  private Clients() {
  }

  /** From now on this thread works for these. */
  public static void workFor(List<Caller> clients) {
    CURRENT.set(clients);
  }

  /** Those for whom this thread works; none when it does so for the node itself. */
  public static List<Caller> current() {
    return CURRENT.get();
  }

  /** The client whose request this thread answers. */
  public static Caller caller() {
    List<Caller> clients = current();
    return clients.isEmpty() ? Caller.anonymous("unknown") : clients.getFirst();
  }
}
