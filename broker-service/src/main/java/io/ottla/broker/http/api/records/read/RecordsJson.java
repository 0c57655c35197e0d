package io.ottla.broker.http.api.records.read;

import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes records as a JSON array, and stops before the first record that the format cannot represent. The length is
 * computed first. The JSON is then streamed through one small buffer, so it is never in memory as a whole.
 */
public final class RecordsJson {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final EmbeddedFormat format;
  private final List<PartitionJson> parts = new ArrayList<>();
  private int shown;
  private long recordBytes;
  private @Nullable String problem;

  private RecordsJson(EmbeddedFormat format) {
    this.format = format;
  }

  public static RecordsJson of(String topic, List<PartitionRecords> parts, EmbeddedFormat format, HeldMemory memory) {
    RecordsJson json = new RecordsJson(format);
    json.add(topic, parts);
    memory.add(json.bufferBytes());
    return json;
  }

  public static RecordsJson of(List<TopicRecords> topics, EmbeddedFormat format, HeldMemory memory) {
    RecordsJson json = new RecordsJson(format);
    topics.forEach(topic -> json.add(topic.topic(), topic.parts()));
    memory.add(json.bufferBytes());
    return json;
  }

  private void add(String topic, List<PartitionRecords> partitions) {
    for (int i = 0; i < partitions.size() && problem == null; i++) {
      PartitionJson part = new PartitionJson(topic, partitions.get(i), format);
      if (part.shown() > 0) {
        parts.add(part);
      }
      shown += part.shown();
      recordBytes += part.length();
      problem = part.problem();
    }
  }

  /** Returns the number of records in the array. */
  public int shown() {
    return shown;
  }

  /** Returns why the first omitted record cannot be encoded in the requested format, or null if none is omitted. */
  public @Nullable String problem() {
    return problem;
  }

  public long length() {
    return "[]".length() + recordBytes + Math.max(0, shown - 1);
  }

  private int bufferBytes() {
    return (int) Math.min(length(), BUFFER_BYTES);
  }

  public void writeTo(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.setContentType(format.mediaType());
    response.setContentLengthLong(length());
    writeTo(AnyHostProtocol.bulkOutput(request, response));
  }

  /** Writes the only record as a JSON object, without the array. */
  void writeSingleTo(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.setContentType(MediaTypes.JSON);
    response.setContentLengthLong(recordBytes);
    OutputStream client = AnyHostProtocol.bulkOutput(request, response);
    JsonBytes out = new JsonBytes(bufferBytes(), MinimumDataRate.enforce(client));
    try {
      parts.getFirst().writeTo(out, true);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    out.writeTo(client);
  }

  public void writeTo(OutputStream client) throws IOException {
    JsonBytes out = new JsonBytes(bufferBytes(), MinimumDataRate.enforce(client));
    try {
      out.raw('[');
      for (int i = 0; i < parts.size(); i++) {
        parts.get(i).writeTo(out, i == 0);
      }
      out.raw(']');
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (out.length() != length()) {
      throw new IllegalStateException("the response was measured at " + length() + " bytes, but has " + out.length());
    }
    out.writeTo(client);
  }
}
