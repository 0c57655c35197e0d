package io.ottla.broker.http.api.queue;

import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.http.api.records.read.PartitionJson;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.records.decode.DecodedPage;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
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
 * Writes leased records as a JSON array. A record that the requested format cannot represent is written in the format
 * {@code auto}, because an error would only make the queue deliver it again.
 */
final class MessagesJson {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final List<Run> runs = new ArrayList<>();
  private final List<byte[]> leases = new ArrayList<>();
  private long length;

  /** The leading records of a {@link PartitionJson} that it can represent. */
  private record Run(PartitionJson json, int count) {}

  /**
   * Prepares as many leading messages as fit into the page.
   *
   * @param memory holds the records, and is charged with their packed copies
   */
  MessagesJson(AuthorizedQueues.Found found, List<Message> messages, RecordFormat format, DecodedPage page,
      HeldMemory memory) {
    int count = 0;
    for (int from = 0, to; from == count && from < messages.size(); from = to) {
      int partition = messages.get(from).partition();
      to = from + 1;
      while (to < messages.size() && messages.get(to).partition() == partition) {
        to++;
      }
      PackedRecords records = PackedRecords.of(messages.subList(from, to).stream().map(Message::record).toList());
      memory.add(records.payloadBytes());
      List<DecodedRecord> decoded = page.add(found.topic(), new PartitionRecords(partition, records));
      int kept = decoded == null ? records.size() : decoded.size();
      add(found.topic(), partition, records.subList(0, kept), decoded, format);
      count += kept;
    }
    length += "[]".length() + Math.max(0L, count - 1L);
    for (Message message : messages.subList(0, count)) {
      byte[] lease = JsonBytes.ascii(",\"receipt\":\"" + Receipt.of(found.queue(), message.lease())
          + "\",\"delivery_count\":" + message.deliveryCount() + ",\"lease_expires_at\":" + message.leaseExpiresAtMs());
      leases.add(lease);
      length += lease.length;
    }
  }

  private void add(String topic, int partition, PackedRecords records, @Nullable List<DecodedRecord> decoded,
      RecordFormat format) {
    for (int at = 0; at < records.size();) {
      PartitionJson json = range(topic, partition, records, decoded, at, records.size(), format);
      if (json.shown() == 0) {
        json = range(topic, partition, records, decoded, at, at + 1, format.auto());
      }
      runs.add(new Run(json, json.shown()));
      length += json.length();
      at += json.shown();
    }
  }

  private static PartitionJson range(String topic, int partition, PackedRecords records,
      @Nullable List<DecodedRecord> decoded, int from, int to, RecordFormat format) {
    return PartitionJson.forProcessing(topic, new PartitionRecords(partition, records.subList(from, to)), format,
        decoded == null ? null : decoded.subList(from, to));
  }

  /** Returns the number of leading messages that the array has. */
  int count() {
    return leases.size();
  }

  void writeTo(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.setContentType(MediaTypes.JSON);
    response.setContentLengthLong(length);
    OutputStream client = AnyHostProtocol.bulkOutput(request, response);
    JsonBytes out = new JsonBytes((int) Math.min(length, BUFFER_BYTES), MinimumDataRate.enforce(client));
    try {
      out.raw('[');
      int written = 0;
      for (Run run : runs) {
        for (int i = 0; i < run.count(); i++) {
          run.json().writeOpen(written == 0 ? out : out.raw(','), i);
          out.raw(leases.get(written++)).raw('}');
        }
      }
      out.raw(']');
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    out.writeTo(client);
  }
}
