package io.ottla.common.process;

/**
 * A thread that takes short steps of many callers in turns, each turn inside one {@link Cork}. Waking a thread costs
 * more than such a step, and steps of one turn share their writes and forces. Any thread.
 */
@FunctionalInterface
public interface Turns {

  /** What a step may move and still be short. */
  int MAX_BYTES = 64 * 1024;

  /**
   * How many may wait for a turn, and how many partitions one may touch. More are for other threads, which may have
   * processors of their own.
   */
  int MAX_STEPS = 64;

  /** Takes nothing. */
  Turns NONE = _ -> false;

  /**
   * Takes a step that waits for no other node; false when the caller must find it another thread. One that is taken is
   * done, on whatever thread. What it throws in a turn ends the thread, and so the node.
   */
  boolean offer(Runnable step);
}
