package io.ottla.broker.checkpoint;

import io.ottla.broker.checkpoint.CheckpointStore.Loaded;
import io.ottla.broker.checkpoint.CheckpointStore.Name;
import io.ottla.broker.checkpoint.Coverage.Cut;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Adds the {@link Coverage} and the covered positions, which it loads from earlier checkpoints, to a new one. */
final class CoveredSections {
  private final List<Name> names;
  private final Function<List<Name>, @Nullable Loaded> firstValid;
  private final long maxBytes;

  /**
   * @param names the earlier checkpoints, newest first
   * @param firstValid downloads the first intact checkpoint of a list
   */
  CoveredSections(List<Name> names, Function<List<Name>, @Nullable Loaded> firstValid, long maxBytes) {
    this.names = names;
    this.firstValid = firstValid;
    this.maxBytes = maxBytes;
  }

  /** Returns the coverage that the checkpoint has got. */
  Coverage addTo(ObjectNode checkpoint, MetadataImage image, Coverage coverage) {
    Coverage next = coverage.covered().size() == coverage.pending().size() ? Coverage.complete(coverage.digest())
        : rewind(checkpoint, image, coverage);
    ObjectNode json = next.toJson();
    TopicIdPartition heldBy = next.heldBy();
    if (heldBy != null) {
      image.topic(heldBy.topicId()).ifPresent(topic -> json.put("held_by", topic.name() + "-" + heldBy.partition()));
    }
    checkpoint.set(Coverage.FIELD, json);
    return next;
  }

  private Coverage rewind(ObjectNode checkpoint, MetadataImage image, Coverage coverage) {
    List<StoredPositions> covered = new ArrayList<>();
    long coveredMs = 0;
    Loaded previous = firstValid.apply(names);
    if (previous != null) {
      covered.add(StoredPositions.covered(previous.json()));
      coveredMs = coverage.coveredMs();
    }
    // A concurrent writer may have deleted or replaced a cut's checkpoint. The earlier positions then stay.
    for (Cut cut : coverage.covered()) {
      Loaded loaded = previous != null && previous.name().key().equals(cut.key()) ? previous
          : firstValid.apply(names.stream().filter(name -> name.key().equals(cut.key())).toList());
      if (loaded != null && Coverage.of(loaded.json()).digest().equals(cut.digest())) {
        covered.addFirst(StoredPositions.newest(loaded.json()));
        coveredMs = cut.timeMs();
        break;
      }
    }
    return new Rewind(checkpoint, covered, maxBytes).apply(image) ? coverage.advancedTo(coveredMs, maxBytes)
        : Coverage.complete(coverage.digest());
  }
}
