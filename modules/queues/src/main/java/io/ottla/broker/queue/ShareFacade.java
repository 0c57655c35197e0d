package io.ottla.broker.queue;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.security.Access;

/** The entry point of share consumers, with ACLs. Thread-safe. */
public final class ShareFacade {
  private final ShareServices services;
  private final ShareMemory memory;
  private final Access access;

  /** @param account is charged with the sessions */
  public ShareFacade(ShareServices services, HeapAccount account, Access access) {
    this.services = services;
    this.memory = new ShareMemory(account);
    this.access = access;
  }

  /** Returns the sessions of a new connection, which must close them when it ends. */
  public ShareSessions newSessions() {
    return new ShareSessions(services, memory, access);
  }
}
