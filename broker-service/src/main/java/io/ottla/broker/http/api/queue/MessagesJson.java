package io.ottla.broker.http.api.queue;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.http.api.records.read.PartitionJson;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.core.Message;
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

  /** @param memory holds the records, and is charged with their packed copies */
  MessagesJson(AuthorizedQueues.Found found, List<Message> messages, EmbeddedFormat format, HeldMemory memory) {
    length = "[]".length() + Math.max(0L, messages.size() - 1L);
    for (int from = 0, to; from < messages.size(); from = to) {
      int partition = messages.get(from).partition();
      to = from + 1;
      while (to < messages.size() && messages.get(to).partition() == partition) {
        to++;
      }
      PackedRecords records = PackedRecords.of(messages.subList(from, to).stream().map(Message::record).toList());
      memory.add(records.payloadBytes());
      add(found.topic(), partition, records, format);
    }
    for (Message message : messages) {
      byte[] lease = JsonBytes.ascii(",\"receipt\":\"" + Receipt.of(found.queue(), message.lease())
          + "\",\"delivery_count\":" + message.deliveryCount() + ",\"lease_expires_at\":" + message.leaseExpiresAtMs());
      leases.add(lease);
      length += lease.length;
    }
  }

  private void add(String topic, int partition, PackedRecords records, EmbeddedFormat format) {
    for (int at = 0; at < records.size();) {
      PartitionJson json =
          PartitionJson.forProcessing(topic, new PartitionRecords(partition, records.subList(at, records.size())),
              format);
      if (json.shown() == 0) {
        json =
            PartitionJson.forProcessing(topic, new PartitionRecords(partition, records.subList(at, at + 1)),
                EmbeddedFormat.AUTO);
      }
      runs.add(new Run(json, json.shown()));
      length += json.length();
      at += json.shown();
    }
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
