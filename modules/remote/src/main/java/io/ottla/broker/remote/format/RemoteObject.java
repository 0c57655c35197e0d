package io.ottla.broker.remote.format;

/**
 * An immutable object with unchanged batches. An {@link ObjectMeta} is stored beside it.
 *
 * @param baseOffset the first offset that the object provides. Its first batch may start before that offset.
 * @param lastEpoch the leader epoch of the last batch
 * @param untimed whether a record has no timestamp, in which case time-based retention never deletes the object
 */
public record RemoteObject(String key, long baseOffset, long endOffset, long size, long maxTimestamp, int lastEpoch,
    boolean untimed) implements Extent {
  public RemoteObject {
    ObjectKeys.require(key, ObjectKeys.Type.LOG);
    RemoteFormatException.require(baseOffset >= 0 && endOffset > baseOffset && size > 0, "an object is empty");
  }

  public String metaKey() {
    return ObjectKeys.meta(key);
  }

  /** Returns the key of the producer state at the end offset, which only a remote log's last object has. */
  public String producersKey() {
    return ObjectKeys.producers(key);
  }
}
