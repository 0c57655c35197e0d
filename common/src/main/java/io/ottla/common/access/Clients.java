package io.ottla.common.access;

import io.ottla.common.security.Caller;
import java.util.List;

/**
 * A thread-local that carries the callers of an operation to the code that forwards it to another node. A shared batch
 * has several callers. Child threads inherit the value. Authorization never reads it.
 */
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
}
