package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;

/**
 * The replicas that lead only as a last resort.
 *
 * @param degraded matches a degraded broker
 * @param full matches a broker whose replica of the partition is in a full log directory
 */
record Avoidance(IntPredicate degraded, BiPredicate<Integer, PartitionState> full) {
  static final Avoidance NONE = new Avoidance(_ -> false, (_, _) -> false);

  static Avoidance of(MetadataImage image) {
    return new Avoidance(image::isAvoided, image.fullDirectories()::holds);
  }

  /** Returns 0 for a healthy replica, and more for a worse one. A slow leader is better than one without space. */
  int rank(int brokerId, PartitionState partition) {
    return (full.test(brokerId, partition) ? 2 : 0) + (degraded.test(brokerId) ? 1 : 0);
  }
}
