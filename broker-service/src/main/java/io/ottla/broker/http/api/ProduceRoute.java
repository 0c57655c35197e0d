package io.ottla.broker.http.api;

/** The kinds of produce endpoints. The same body means different records on each of them. */
public enum ProduceRoute {
  ENVELOPE("v2"),
  ANY_BODY("records"),
  V3_RECORDS("v3"),
  V3_BATCH("v3:batch"),
  ATOMIC_WRITE("transactions");

  private final String id;

  ProduceRoute(String id) {
    this.id = id;
  }

  /** Returns the name that is part of a {@link Fingerprint}. */
  String id() {
    return id;
  }
}
