package io.ottla.broker.catalog;

import io.ottla.common.metadata.MetadataImage;

/** A catalog that has applied as much of a log as a test wants. */
public final class CatalogOf {
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final MetadataLog log;

  /** Has applied nothing. */
  public CatalogOf(MetadataLog log) {
    this.log = log;
  }

  /** Sets the image of another catalog. */
  public static void publish(MetadataCatalog other, MetadataImage image) {
    other.publish(image);
  }

  /** The catalog. */
  public MetadataCatalog catalog() {
    return catalog;
  }

  /** Applies all there is. */
  public void catchUp() {
    catalog.publish(log.image());
  }
}
