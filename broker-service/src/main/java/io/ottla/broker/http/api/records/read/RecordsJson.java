package io.ottla.broker.http.api.records.read;

import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.records.decode.DecodedPage;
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
 * Writes records as a JSON array, and stops before the first record that the format cannot represent or that exceeds
 * the {@link DecodedPage}. The length is computed first. The JSON is then streamed through one small buffer, so it is
 * never in memory as a whole.
 */
public final class RecordsJson {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final RecordFormat format;
  private final @Nullable DecodedPage page;
  private final List<PartitionJson> parts = new ArrayList<>();
  private int shown;
  private boolean truncated;
  private long recordBytes;
  private @Nullable String problem;

  private RecordsJson(RecordFormat format, @Nullable DecodedPage page) {
    this.page = page;
    this.format = format;
  }

  /** @param page null to return the records as they are stored */
  public static RecordsJson of(String topic, List<PartitionRecords> parts, RecordFormat format,
      @Nullable DecodedPage page, HeldMemory memory) {
    RecordsJson json = new RecordsJson(format, page);
    json.add(topic, parts);
    memory.add(json.bufferBytes());
    return json;
  }

  public static RecordsJson of(List<TopicRecords> topics, RecordFormat format, DecodedPage page, HeldMemory memory) {
    RecordsJson json = new RecordsJson(format, page);
    topics.forEach(topic -> json.add(topic.topic(), topic.parts()));
    memory.add(json.bufferBytes());
    return json;
  }

  private void add(String topic, List<PartitionRecords> partitions) {
    for (int i = 0; i < partitions.size() && !truncated; i++) {
      PartitionRecords records = partitions.get(i);
      PartitionJson part = new PartitionJson(topic, records, format, page == null ? null : page.add(topic, records));
      truncated = part.shown() < records.records().size();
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

  /** Returns why the format cannot represent the first omitted record, or null if no record is omitted for that. */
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
    response.setContentType(format.embedded().mediaType());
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
