package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * How many records a group is behind in all.
 *
 * @param known   the sum over the partitions whose lag is known
 * @param unknown how many others have records: the group has no commit or start position there, or they have no leader
 */
record GroupLag(long known, int partitions, int unknown) {
  static final GroupLag UNKNOWN = new GroupLag(0, 0, 0);

  static GroupLag of(JsonNode lags) {
    long known = 0;
    int unknown = 0;
    for (JsonNode one : lags) {
      known += one.path("lag").asLong();
      boolean isEmpty = one.path("log_end_offset").isNumber() && one.path("log_end_offset").asLong() == 0;
      unknown += isEmpty || one.path("lag").isNumber() ? 0 : 1;
    }
    return new GroupLag(known, lags.size(), unknown);
  }

  private boolean isUnknown() {
    return partitions == unknown;
  }

  void addTo(ObjectNode json) {
    json.put("lag", isUnknown() ? null : (Long) known).put("partitionsWithoutLag", unknown);
  }

  @Override
  public String toString() {
    if (isUnknown()) {
      return "-";
    }
    return (unknown > 0 ? ">=" : "") + known;
  }
}
