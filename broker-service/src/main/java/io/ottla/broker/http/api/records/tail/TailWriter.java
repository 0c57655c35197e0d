package io.ottla.broker.http.api.records.tail;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.EventWriter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.records.read.PartitionJson;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.tail.TailOutput;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes a tail's events as server-sent events or as NDJSON. Not thread-safe. */
final class TailWriter extends EventWriter implements TailOutput {
  private static final int FRAME_BYTES = 128;

  private final boolean hasEvents;
  private final EmbeddedFormat format;
  private final @Nullable Function<List<ReadPosition>, String> ids;
  private final Function<OttlaException, String> errors;
  private long recordsWritten;

  /**
   * @param ids formats an event id; null for a group, whose events have no ids and whose gaps name their topic
   * @param errors formats an error body
   */
  TailWriter(StreamedResponse response, TailParameters query, @Nullable Function<List<ReadPosition>, String> ids,
      Function<OttlaException, String> errors) {
    super(response);
    this.hasEvents = sse || query.control();
    this.format = query.format();
    this.ids = ids;
    this.errors = errors;
  }

  @Override
  public void begin() {
    write(sse ? "retry: 1000\n\n" : "");
  }

  @Override
  public void member(String name) {
    event("member", null, "{\"instance\":" + quoted(name) + "}");
  }

  @Override
  public void position(List<ReadPosition> id, boolean caughtUp) {
    event("position", id, "{\"caught_up\":" + caughtUp + "}");
  }

  @Override
  public void gap(Gap gap, @Nullable List<ReadPosition> id) {
    if (!hasEvents) {
      Map<String, Object> details = where(gap.topic(), gap.partition());
      details.put("from", gap.from());
      details.put("to", gap.to());
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "Offsets " + gap.from() + " to " + (gap.to() - 1) + " of "
          + gap.topic() + "-" + gap.partition() + " were removed before they were read. Resume at offset " + gap.to()
          + ", or specify control=true to continue after gaps.", details);
    }
    event("gap", id, "{" + (ids == null ? "\"topic\":" + quoted(gap.topic()) + "," : "") + "\"partition\":"
        + gap.partition() + ",\"from\":" + gap.from() + ",\"to\":" + gap.to() + "}");
  }

  private static Map<String, Object> where(String topic, int partition) {
    Map<String, Object> where = new LinkedHashMap<>();
    where.put("topic", topic);
    where.put("partition", partition);
    return where;
  }

  @Override
  public Records encode(String topic, PartitionRecords part) {
    PartitionJson json = PartitionJson.forProcessing(topic, part, format);
    long eventBytes = json.length() / Math.max(1, json.shown()) + FRAME_BYTES;
    return new Records() {
      @Override
      public int encodable() {
        return json.shown();
      }

      @Override
      public OttlaException problem() {
        long offset = part.records().offset(json.shown());
        Map<String, Object> details = where(topic, part.partition());
        details.put("offset", offset);
        return new OttlaException(ErrorCode.UNDECODABLE_RECORD,
            json.problem() + " at offset " + offset + ". To read every record, specify format=auto.", details);
      }

      @Override
      public void send(int index, @Nullable List<ReadPosition> id) {
        record(json, index, text(id), buffer(eventBytes));
      }
    };
  }

  private void record(PartitionJson json, int index, @Nullable String id, JsonBytes out) {
    if (sse) {
      out.raw(JsonBytes.ascii(id == null ? "data: " : "id: " + id + "\ndata: "));
    }
    json.writeOpenLine(out, index);
    out.raw(JsonBytes.ascii(sse ? "}\n\n" : id == null ? "}\n" : ",\"id\":\"" + id + "\"}\n"));
    write(out);
    recordsWritten++;
  }

  @Override
  public void end() {
    event("end", null, "{}");
  }

  @Override
  public void failure(OttlaException failure) {
    if (hasEvents) {
      event("failure", null, errors.apply(failure));
    } else {
      write(errors.apply(failure) + "\n");
    }
  }

  /** A client that receives events notices that the end event is missing. Any other client needs an error. */
  @Override
  public void interrupted(OttlaException reason) {
    if (!hasEvents) {
      failure(reason);
    }
  }

  /** @param data a JSON object on one line */
  private void event(String name, @Nullable List<ReadPosition> position, String data) {
    if (hasEvents) {
      writeEvent(name, text(position), data);
    }
  }

  private @Nullable String text(@Nullable List<ReadPosition> id) {
    return id == null || ids == null || !hasEvents ? null : ids.apply(id);
  }

  private static String quoted(String text) {
    return new JsonBytes(0).string(text).toString();
  }

  @Override
  public long recordsWritten() {
    return recordsWritten;
  }
}
