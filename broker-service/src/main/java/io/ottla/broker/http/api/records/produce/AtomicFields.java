package io.ottla.broker.http.api.records.produce;

import tools.jackson.core.JsonParser;

/** Reads the fields that the body of an atomic write has in addition to those of a produce request. */
public interface AtomicFields {
  /** Reads the value of the current record's field {@code topic}. */
  void readTopic(JsonParser json);

  /** Ends the current record, and returns the delay rules of its topic. */
  RecordDelays endRecord();

  /** Reads the value of the field {@code commit}. */
  void readCommit(JsonParser json);

  boolean hasCommit();
}
