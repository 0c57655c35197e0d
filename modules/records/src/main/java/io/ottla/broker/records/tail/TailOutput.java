package io.ottla.broker.records.tail;

/** The port through which a tail writes to its client. */
public interface TailOutput extends TailEvents, TailConnection {
  /** Sends the name under which a group's tail is a member of the group. */
  void member(String name);
}
