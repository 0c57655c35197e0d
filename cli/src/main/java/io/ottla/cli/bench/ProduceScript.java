package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/** Supplies one benchmark connection with prebuilt, keyed produce requests (acks=all), repeated in a cycle. */
final class ProduceScript implements Script {
  private static final int BYTES_BUILT_PER_SCRIPT = 256 * 1024;
  private static final int MAX_VARIANTS = 64;

  private final Endpoint endpoint;
  private final ClassicHttpRequest[] requests;
  private final int recordsPerRequest;
  private final boolean toleratesOverload;
  private long left;
  private int nextIndex;

  /**
   * @param maxRequests the number of requests after which the script ends
   */
  ProduceScript(Endpoint endpoint, String topic, RecordFormat format, int recordsPerRequest, SampleRecords samples,
      long maxRequests) {
    this.endpoint = endpoint;
    this.recordsPerRequest = recordsPerRequest;
    this.left = maxRequests;
    this.toleratesOverload = false;
    String first = body(format, recordsPerRequest, samples);
    this.requests = new ClassicHttpRequest[Math.clamp(BYTES_BUILT_PER_SCRIPT / first.length(), 4, MAX_VARIANTS)];
    for (int i = 0; i < requests.length; i++) {
      requests[i] = endpoint.post("/topics/" + topic, format.mediaType(),
          i == 0 ? first : body(format, recordsPerRequest, samples));
    }
  }

  /** Creates a script that shares another script's requests, so that thousands of connections need little memory. */
  ProduceScript(ProduceScript like, int firstIndex, boolean toleratesOverload) {
    this.endpoint = like.endpoint;
    this.recordsPerRequest = like.recordsPerRequest;
    this.requests = like.requests;
    this.left = like.left;
    this.nextIndex = firstIndex;
    this.toleratesOverload = toleratesOverload;
  }

  static String body(RecordFormat format, int records, SampleRecords samples) {
    StringBuilder body = new StringBuilder("{\"records\":[");
    for (int i = 0; i < records; i++) {
      body.append(i == 0 ? "" : ",").append("{\"key\":").append(format.embed(samples.key())).append(",\"value\":")
          .append(format.embed(samples.value())).append('}');
    }
    return body.append("]}").toString();
  }

  @Override
  public Endpoint server() {
    return endpoint;
  }

  @Override
  public @Nullable ClassicHttpRequest next() {
    return left-- > 0 ? requests[nextIndex++ % requests.length] : null;
  }

  @Override
  public boolean toleratesOverload() {
    return toleratesOverload;
  }

  @Override
  public int verify(Response response) {
    // A rejected record has no offset or a null offset.
    if (response.status() != 200 || response.offsets() != recordsPerRequest) {
      throw new CommandFailure(ExitCode.FAILED,
          "a produce request failed, status " + response.status() + ": " + response.bodyText());
    }
    return recordsPerRequest;
  }
}
