package io.ottla.sim.cluster;

import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.ImageFile;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.MetadataPublisher;
import io.ottla.sim.InvariantViolation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The tree of all entries that any controller has applied. It branches where a restored disk has lost an entry. */
final class MetadataHistories {
  private final Map<Key, Node> nodes = new HashMap<>(Map.of(Key.of(MetadataImage.EMPTY), new Node(EntryId.NONE, null)));
  private final Map<Integer, Cursor> cursors = new HashMap<>();
  private long highestIndex;
  private boolean forked;
  private long hiddenThrough;

  private record Key(long index, long term, String digest) {
    static Key of(MetadataImage image) {
      return new Key(image.index(), image.term(), image.digest());
    }
  }

  private record Node(EntryId id, @Nullable Node parent) {}

  /** The last index that was learned from one process of a controller. */
  private record Cursor(int incarnation, long index) {}

  boolean isForked() {
    return forked;
  }

  /**
   * Adds the entries that a controller has applied since the last call.
   *
   * @param mayMix whether a term has had two leaders, so that a log can have the entries of both
   */
  void learnFrom(SimController node, boolean mayMix) {
    Controller controller = node.controller();
    long start = read(controller, 1, 1).logStartIndex();
    Cursor last = cursors.get(node.address());
    long from = last == null || last.incarnation() != node.incarnation() ? start : Math.max(start, last.index() + 1);
    for (MetadataPublisher.Entry entry : read(controller, from, Integer.MAX_VALUE).entries()) {
      add(controller.recentImages().at(entry.index() - 1).orElseThrow(), entry,
          controller.recentImages().at(entry.index()).orElseThrow(), mayMix);
    }
    cursors.put(node.address(), new Cursor(node.incarnation(), controller.metadata().endIndex()));
    if (forked) {
      hiddenThrough = Math.max(hiddenThrough, start - 1);
    }
  }

  private static MetadataPublisher.Page read(Controller controller, long from, int maxBytes) {
    try {
      return controller.metadata().read(from, maxBytes, 0);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void add(MetadataImage before, MetadataPublisher.Entry entry, MetadataImage after, boolean mayMix) {
    if (!mayMix && LostHistory.isMarked(before) && !before.digest().equals(after.digest())) {
      throw new InvariantViolation("M44", "entry " + entry.index() + " changes the metadata after the mark");
    }
    Key key = Key.of(after);
    if (!nodes.containsKey(key)) {
      nodes.put(key, new Node(EntryId.NONE.sibling(entry.index(), entry.term(), entry.json()), node(before)));
      forked |= entry.index() <= highestIndex;
      highestIndex = Math.max(highestIndex, entry.index());
    }
  }

  private Node node(MetadataImage image) {
    return Objects.requireNonNull(nodes.get(Key.of(image)), () -> "no controller has applied " + image);
  }

  /**
   * Returns whether the history of an image lacks the last entry of a broker's copy in a way that can be detected. A
   * snapshot may hide the entry, and the entries of two histories may be equal.
   */
  boolean detectablyLacks(MetadataImage image, ImageFile copy) {
    Node own = node(copy.image());
    Node theirs = node(image);
    while (theirs.id().index() > own.id().index()) {
      theirs = Objects.requireNonNull(theirs.parent());
    }
    boolean differs = theirs.id().index() != own.id().index() || theirs.id().term() != own.id().term()
        || (copy.checksum() != null && !theirs.id().equals(own.id()));
    return differs && own.id().index() > hiddenThrough;
  }
}
