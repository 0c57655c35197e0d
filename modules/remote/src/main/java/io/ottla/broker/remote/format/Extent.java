package io.ottla.broker.remote.format;

import java.util.List;

/** An entry of a manifest: a range of offsets that is stored in one object, or in the objects of one page. */
public sealed interface Extent permits RemoteObject, PageEntry {
  String key();

  long baseOffset();

  /** Returns the offset after the last record. */
  long endOffset();

  /** Returns the size of the batches in bytes. */
  long size();

  /** Returns the largest timestamp of a record for consumers, or -1 if there is none. */
  long maxTimestamp();

  /** Returns the index of the first of the sorted extents that ends after the offset, or else their number. */
  static int firstEndingAfter(List<? extends Extent> extents, long offset) {
    int low = 0;
    int high = extents.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (extents.get(middle).endOffset() > offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Throws unless each extent starts at the end of the previous one. */
  static void requireContiguous(List<? extends Extent> extents) {
    for (int i = 1; i < extents.size(); i++) {
      if (extents.get(i).baseOffset() != extents.get(i - 1).endOffset()) {
        throw new RemoteFormatException(extents.get(i).key() + " starts at offset " + extents.get(i).baseOffset()
            + ", but the previous entry ends at " + extents.get(i - 1).endOffset());
      }
    }
  }
}
