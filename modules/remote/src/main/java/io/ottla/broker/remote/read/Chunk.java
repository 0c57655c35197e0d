package io.ottla.broker.remote.read;

import io.ottla.broker.remote.format.RemoteObject;

/** An aligned range of an object, which is the unit of downloads and of the cache. */
record Chunk(RemoteObject object, long position, int length) {
  /** Returns the chunk that contains a position of the object. */
  static Chunk at(RemoteObject object, long position, int chunkBytes) {
    long start = position - position % chunkBytes;
    return new Chunk(object, start, (int) Math.min(chunkBytes, object.size() - start));
  }

  long end() {
    return position + length;
  }

  @Override
  public String toString() {
    return object.key() + "@" + position;
  }
}
