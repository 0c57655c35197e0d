package io.ottla.broker.catalog;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.util.List;
import java.util.function.Predicate;

/**
 * Passes each replayed change to the listener, and then publishes its image. A starting broker replays old images, on
 * which it must not act. Until an image is usable, the listener is not called and the published image stays empty. The
 * first usable image then arrives as one change, like a snapshot.
 */
final class ImagePublisher implements MetadataListener {
  private final MetadataCatalog catalog;
  private final MetadataListener listener;
  private final Predicate<MetadataImage> usable;
  private boolean publishing;

  ImagePublisher(MetadataCatalog catalog, MetadataListener listener, Predicate<MetadataImage> usable) {
    this.catalog = catalog;
    this.listener = listener;
    this.usable = usable;
  }

  @Override
  public void onDelta(MetadataDelta delta) {
    onEntries(delta, List.of(delta));
  }

  @Override
  public void onEntries(MetadataDelta combined, List<MetadataDelta> entries) {
    MetadataImage next = combined.image();
    if (publishing) {
      listener.onEntries(combined, entries);
      catalog.publish(next);
    } else if (usable.test(next)) {
      publishing = true;
      listener.onDelta(MetadataDelta.between(catalog.image(), next));
      catalog.publish(next);
    } else {
      catalog.withhold(next);
    }
  }
}
