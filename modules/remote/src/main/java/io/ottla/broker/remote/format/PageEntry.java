package io.ottla.broker.remote.format;

import java.util.List;

/**
 * A manifest's reference to a {@link Page}. Pages are immutable, so retention only narrows the reference: the objects
 * of the page that lie below {@code baseOffset} no longer belong to the manifest.
 */
public record PageEntry(String key, long baseOffset, long endOffset, long size, long maxTimestamp) implements Extent {
  public PageEntry {
    ObjectKeys.require(key, ObjectKeys.Type.PAGE);
    RemoteFormatException.require(baseOffset >= 0 && endOffset > baseOffset && size > 0, "a page is empty");
  }

  /** Returns the reference to the given objects, which must be a suffix of the page with this key. */
  public static PageEntry of(String key, List<RemoteObject> objects) {
    return new PageEntry(key, objects.getFirst().baseOffset(), objects.getLast().endOffset(),
        objects.stream().mapToLong(RemoteObject::size).sum(),
        objects.stream().mapToLong(RemoteObject::maxTimestamp).max().orElseThrow());
  }
}
