package io.ottla.cli.consume;

import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Reply;
import java.util.List;
import java.util.regex.Pattern;

/** An entry of a poll's {@code Offset-Reset} header: the broker has reset a position that was outside the log. */
record OffsetReset(Partition partition, long from, long to) {
  private static final Pattern ENTRY = Pattern.compile("([\\w.-]+)-(\\d+);from=(\\d+);to=(\\d+)");

  static List<OffsetReset> of(Reply reply) {
    return parse(reply, "Offset-Reset");
  }

  /** Parses a header that has the format of {@code Offset-Reset}. */
  static List<OffsetReset> parse(Reply reply, String header) {
    return ENTRY.matcher(String.join(",", reply.headers().allValues(header))).results()
        .map(entry -> new OffsetReset(new Partition(entry.group(1), Integer.parseInt(entry.group(2))),
            Long.parseLong(entry.group(3)), Long.parseLong(entry.group(4))))
        .toList();
  }

  String describe() {
    String cause = to > from
        ? "offsets " + from + " to " + (to - 1) + " were deleted before the group read them"
        : "the group's offset " + from + " is beyond the end";
    return partition.topic() + "-" + partition.number() + ": " + cause + "; continuing at " + to;
  }
}
