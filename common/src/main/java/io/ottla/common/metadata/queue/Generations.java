package io.ottla.common.metadata.queue;

import java.util.List;

/**
 * The generations of the parts of a queue, after a seek that has left some of them unchanged. Each part keeps the
 * generation of the last seek that has repositioned it. The components are stored in the metadata log.
 *
 * @param listed by partition, the generation of the last seek that has listed it since the last seek of all partitions
 * @param others the generation of the partitions beyond the list
 * @param copies the generation of the redriven copies, which only a purge discards
 */
public record Generations(List<Integer> listed, int others, int copies) {
  public Generations {
    listed = List.copyOf(listed);
  }

  int of(int partition) {
    return partition < listed.size() ? listed.get(partition) : others;
  }

  int latest() {
    return listed.stream().reduce(Math.max(others, copies), Math::max);
  }
}
