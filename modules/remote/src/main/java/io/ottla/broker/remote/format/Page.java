package io.ottla.broker.remote.format;

import java.util.List;

/** Older entries of a manifest, which are stored separately so that a commit does not rewrite them. */
public record Page(List<RemoteObject> objects) {
  public Page {
    objects = List.copyOf(objects);
    RemoteFormatException.require(!objects.isEmpty(), "a page is empty");
    Extent.requireContiguous(objects);
  }

  /** Returns the objects that the entry refers to. */
  public List<RemoteObject> objectsOf(PageEntry entry) {
    List<RemoteObject> live = objects.subList(Extent.firstEndingAfter(objects, entry.baseOffset()), objects.size());
    RemoteFormatException.require(!live.isEmpty() && PageEntry.of(entry.key(), live).equals(entry),
        "the page does not have the objects that the manifest describes");
    return live;
  }
}
