package io.ottla.broker.remote.format;

import io.ottla.broker.log.epoch.EpochEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a partition's remote log, which are contiguous and cover {@code [startOffset, endOffset)}. The start
 * may lie inside the first object. The committed metadata can have a higher start, which then takes precedence.
 *
 * <p>Methods that may need the older entries take a function that returns the objects of a {@link PageEntry}.
 *
 * @param epochs the leader epochs of the records, in increasing order
 * @param pages the older objects
 * @param objects the objects after those of the pages
 */
public record Manifest(long startOffset, long endOffset, List<EpochEntry> epochs, List<PageEntry> pages,
    List<RemoteObject> objects) {
  public Manifest {
    epochs = List.copyOf(epochs);
    pages = List.copyOf(pages);
    objects = List.copyOf(objects);
    List<Extent> all = Stream.<Extent>concat(pages.stream(), objects.stream()).toList();
    Extent.requireContiguous(all);
    RemoteFormatException.require(startOffset >= 0 && (all.isEmpty() ? startOffset == endOffset
        : all.getFirst().baseOffset() <= startOffset && startOffset < all.getFirst().endOffset()
            && all.getLast().endOffset() == endOffset),
        "the objects do not cover the manifest's offsets");
    for (int i = 1; i < epochs.size(); i++) {
      RemoteFormatException.require(epochs.get(i).epoch() > epochs.get(i - 1).epoch()
          && epochs.get(i).startOffset() > epochs.get(i - 1).startOffset(), "the leader epochs do not increase");
    }
  }

  /** Returns a manifest without objects, whose first object will start at the offset. */
  public static Manifest empty(long offset) {
    return new Manifest(offset, offset, List.of(), List.of(), List.of());
  }

  /** Returns the total size of the objects. */
  public long bytes() {
    return Stream.<Extent>concat(pages.stream(), objects.stream()).mapToLong(Extent::size).sum();
  }

  /** Returns the leader epoch of the last record, or -1 if there is none. */
  public int lastEpoch() {
    return epochs.isEmpty() ? -1 : epochs.getLast().epoch();
  }

  /** Returns the leader epoch of the record at the offset, or -1 if the manifest does not have the offset. */
  public int epochOf(long offset) {
    return offset < startOffset || offset >= endOffset ? -1
        : epochs.reversed().stream().filter(entry -> entry.startOffset() <= offset).mapToInt(EpochEntry::epoch)
            .findFirst().orElse(-1);
  }

  /** Returns the object that contains the offset, or null if there is none. Loads at most one page. */
  public @Nullable RemoteObject objectAt(long offset, Function<PageEntry, List<RemoteObject>> loader) {
    int page = Extent.firstEndingAfter(pages, offset);
    List<RemoteObject> candidates = page < pages.size() ? loader.apply(pages.get(page)) : objects;
    int i = Extent.firstEndingAfter(candidates, offset);
    return i < candidates.size() && candidates.get(i).baseOffset() <= offset ? candidates.get(i) : null;
  }

  /**
   * Returns the objects that end after the offset and have a timestamp of at least {@code minTimestamp}, in order. The
   * iterator loads a page only when it reaches it.
   */
  public Iterable<RemoteObject> objectsFrom(long offset, long minTimestamp,
      Function<PageEntry, List<RemoteObject>> loader) {
    return () -> new ObjectIterator(this,
        extent -> extent.endOffset() > offset && extent.maxTimestamp() >= minTimestamp, loader);
  }

  /** Returns this manifest with an object that starts at its end, and whose batches have the given epochs. */
  public Manifest with(RemoteObject object, List<EpochEntry> objectEpochs) {
    RemoteFormatException.require(object.baseOffset() == endOffset, "the object does not start at the remote end");
    List<EpochEntry> allEpochs = new ArrayList<>(epochs);
    objectEpochs.stream().filter(entry -> entry.epoch() > lastEpoch()).forEach(allEpochs::add);
    return new Manifest(startOffset, object.endOffset(), allEpochs, pages,
        Stream.concat(objects.stream(), Stream.of(object)).toList());
  }

  /** Returns this manifest without the objects that end at or before the offset. The start never falls. */
  public Manifest startingAt(long offset, Function<PageEntry, List<RemoteObject>> loader) {
    if (offset <= startOffset) {
      return this;
    }
    if (offset >= endOffset) {
      return empty(offset);
    }
    List<PageEntry> keptPages = new ArrayList<>(after(pages, offset));
    if (!keptPages.isEmpty() && keptPages.getFirst().baseOffset() < offset) {
      PageEntry first = keptPages.getFirst();
      keptPages.set(0, PageEntry.of(first.key(), after(loader.apply(first), offset)));
    }
    int firstEpoch = epochOf(offset);
    return new Manifest(offset, endOffset, epochs.stream().filter(entry -> entry.epoch() >= firstEpoch).toList(),
        keptPages, after(objects, offset));
  }

  /** Returns this manifest without the objects that end after the offset. */
  public Manifest endingAtOrBefore(long offset, Function<PageEntry, List<RemoteObject>> loader) {
    if (offset >= endOffset) {
      return this;
    }
    int page = Extent.firstEndingAfter(pages, offset);
    List<RemoteObject> tail = page < pages.size() ? loader.apply(pages.get(page)) : objects;
    List<RemoteObject> kept = tail.subList(0, Extent.firstEndingAfter(tail, offset));
    if (page == 0 && kept.isEmpty()) {
      return empty(startOffset);
    }
    long end = kept.isEmpty() ? pages.get(page - 1).endOffset() : kept.getLast().endOffset();
    return new Manifest(startOffset, end, epochs.stream().filter(entry -> entry.startOffset() < end).toList(),
        pages.subList(0, page), kept);
  }

  /** Returns this manifest with its oldest {@code count} listed objects replaced by the page with this key. */
  public Manifest withPage(String key, int count) {
    return new Manifest(startOffset, endOffset, epochs,
        Stream.concat(pages.stream(), Stream.of(PageEntry.of(key, objects.subList(0, count)))).toList(),
        objects.subList(count, objects.size()));
  }

  private static <T extends Extent> List<T> after(List<T> extents, long offset) {
    return extents.subList(Extent.firstEndingAfter(extents, offset), extents.size());
  }
}
