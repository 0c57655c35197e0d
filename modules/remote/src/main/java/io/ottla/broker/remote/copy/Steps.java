package io.ottla.broker.remote.copy;

/** Runs the long work of one partition in short steps, between which other partitions get the shared threads. */
interface Steps {
  /** Runs a step that may use the disk and the bucket, and rethrows its exception. */
  void run(Runnable step);

  /** Waits briefly for the followers, without occupying a shared thread. */
  void pause();
}
