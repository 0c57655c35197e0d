package io.ottla.broker.remote.format;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Iterates over the matching objects of a manifest. It holds one page at a time, and skips pages that do not match. */
final class ObjectIterator implements Iterator<RemoteObject> {
  private final Manifest manifest;
  private final Predicate<Extent> matches;
  private final Function<PageEntry, List<RemoteObject>> loader;
  private Iterator<RemoteObject> current = Collections.emptyIterator();
  /** The index after the last page stands for the objects that the manifest lists itself. */
  private int nextPage;

  ObjectIterator(Manifest manifest, Predicate<Extent> matches, Function<PageEntry, List<RemoteObject>> loader) {
    this.manifest = manifest;
    this.matches = matches;
    this.loader = loader;
  }

  @Override
  public boolean hasNext() {
    List<PageEntry> pages = manifest.pages();
    for (; !current.hasNext() && nextPage <= pages.size(); nextPage++) {
      if (nextPage == pages.size()) {
        current = manifest.objects().stream().filter(matches).iterator();
      } else if (matches.test(pages.get(nextPage))) {
        current = loader.apply(pages.get(nextPage)).stream().filter(matches).iterator();
      }
    }
    return current.hasNext();
  }

  @Override
  public RemoteObject next() {
    var _ = hasNext();
    return current.next();
  }
}
