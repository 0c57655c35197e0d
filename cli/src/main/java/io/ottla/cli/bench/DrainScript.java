package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/** Consumes one partition up to a known end offset, with large fetches. */
final class DrainScript implements Script {
  private static final int PIECE_BYTES = 4 << 20;

  private final Endpoint endpoint;
  private final String path;
  private final ReadFormat format;
  private final long endOffset;
  private long offset;
  private int fromBatches;
  /** Keeps the last key and value, so that the JIT compiler cannot optimize away copying them out of the batch. */
  private final byte[] @Nullable [] last = new byte[2][];

  DrainScript(Endpoint endpoint, String topic, int partition, ReadFormat format, long endOffset) {
    this.endpoint = endpoint;
    this.path = "/topics/" + topic + "/partitions/" + partition + "/records";
    this.format = format;
    this.endOffset = endOffset;
  }

  @Override
  public Endpoint server() {
    return endpoint;
  }

  @Override
  public @Nullable ClassicHttpRequest next() {
    return offset >= endOffset ? null
        : endpoint.get(path + "?offset=" + offset + "&timeout=5000&max_records=100000&max_bytes=" + PIECE_BYTES,
            format.mediaType());
  }

  @Override
  public Response newResponse() {
    return new Response(format == ReadFormat.BATCHES ? new BatchReader(this::take)::accept : null);
  }

  @Override
  public int bufferBytes() {
    return 128 << 10;
  }

  private void take(byte @Nullable [] key, byte @Nullable [] value) {
    last[0] = key;
    last[1] = value;
    fromBatches++;
  }

  @Override
  public int verify(Response response) {
    int records = response.status() == 200 ? response.offsets() + fromBatches : 0;
    fromBatches = 0;
    if (records == 0) {
      throw new CommandFailure(ExitCode.FAILED, "a read of " + path + " at offset " + offset + " of " + endOffset
          + " failed, status " + response.status() + ": " + response.bodyText());
    }
    String nextOffset = response.header("Next-Offset");
    if (!nextOffset.isEmpty() && Long.parseLong(nextOffset) != offset + records) {
      throw new CommandFailure(ExitCode.FAILED, path + " at offset " + offset + ": " + records
          + " records, but the Next-Offset header is " + nextOffset);
    }
    offset += records;
    return records;
  }
}
