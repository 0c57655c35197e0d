package io.ottla.broker.catalog;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.broker.catalog.MetadataSource.MetadataSnapshot;
import io.ottla.common.metadata.MetadataImage;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A production metadata follower without its thread. The caller passes in a response, which one step applies.
 */
public final class SteppedCatalog {
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final Answers answers = new Answers();
  private final MetadataFollower follower;

  /** Parameters as those of {@link MetadataFollower}. */
  public SteppedCatalog(MetadataListener listener, Predicate<MetadataImage> usable, Supplier<String> clusterId,
      Consumer<Throwable> fatal) {
    this.follower = new MetadataFollower(answers, catalog, listener, usable, clusterId, fatal);
  }

  /** The published image. */
  public MetadataCatalog catalog() {
    return catalog;
  }

  /** The entry to ask for next. */
  public long wanted() {
    return catalog.replayed().index() + 1;
  }

  /**
   * Takes over what a controller said; false when another one is to be asked next.
   *
   * @param snapshot its newest snapshot, asked for after a page that begins too late
   */
  public boolean take(MetadataPage page, @Nullable MetadataSnapshot snapshot) throws InterruptedException {
    answers.page = page;
    answers.snapshot = snapshot;
    answers.another = false;
    follower.round();
    return !answers.another;
  }

  /** What was handed in last. */
  private static final class Answers implements MetadataSource {
    private boolean another;
    private @Nullable MetadataPage page;
    private @Nullable MetadataSnapshot snapshot;

    @Override
    public MetadataPage fetch(long fromIndex, int maxBytes, int maxWaitMs, BooleanSupplier overtaken)
        throws IOException {
      MetadataPage answer = page;
      page = null;
      if (answer == null) {
        throw new IOException("nobody answered");
      }
      return answer;
    }

    @Override
    public MetadataSnapshot snapshot() throws IOException {
      MetadataSnapshot answer = snapshot;
      snapshot = null;
      if (answer == null) {
        throw new IOException("nobody has a snapshot");
      }
      return answer;
    }

    @Override
    public void next() {
      another = true;
    }
  }
}
