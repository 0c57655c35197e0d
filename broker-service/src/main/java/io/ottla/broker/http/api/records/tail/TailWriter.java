package io.ottla.broker.http.api.records.tail;

import io.ottla.broker.http.api.EventWriter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.records.read.PartitionJson;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.decode.DecodedPage;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.tail.TailOutput;
import io.ottla.broker.records.tail.TailSession;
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
  /** The limit for the decoded keys and values that a tail holds in addition to the stored ones. */
  private static final int DECODED_BYTES = 512 * 1024;

  private final boolean hasEvents;
  private final RecordFormat format;
  private final @Nullable Function<List<ReadPosition>, String> ids;
  private final Function<OttlaException, String> errors;
  private final Decoding decoding;
  private final TailSession session;
  private @Nullable DecodedPage page;
  private long recordsWritten;

  /**
   * @param ids formats an event id; null for a group, whose events have no ids and whose gaps name their topic
   * @param errors formats an error body
   */
  TailWriter(StreamedResponse response, TailParameters query, RecordFormat format,
      @Nullable Function<List<ReadPosition>, String> ids,
      Function<OttlaException, String> errors, Decoding decoding, TailSession session) {
    super(response);
    this.decoding = decoding;
    this.session = session;
    this.hasEvents = query.hasEvents();
    this.format = format;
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

  @Override
  public void skipped(Skipped records) {
    event("skipped", null, "{\"partition\":" + records.partition() + ",\"offset\":" + records.offset() + ",\"count\":"
        + records.count() + ",\"message\":" + quoted(records.problem()) + "}");
  }

  private static Map<String, Object> where(String topic, int partition) {
    Map<String, Object> where = new LinkedHashMap<>();
    where.put("topic", topic);
    where.put("partition", partition);
    return where;
  }

  @Override
  public Records encode(String topic, PartitionRecords part) {
    if (page == null) {
      page = decoding.page((int) Math.min(DECODED_BYTES, session.access().burstBytes()), session.memory());
    }
    List<DecodedRecord> decoded;
    try {
      decoded = page.add(topic, part);
    } catch (OttlaException e) {
      return records(topic, part, List.of(), e);
    }
    return records(topic, part, decoded, null);
  }

  @Override
  public void repeatPage() {
    if (page != null) {
      page.repeat();
    }
  }

  @Override
  public void endPage() {
    if (page != null) {
      page.release();
      page = null;
    }
  }

  /** @param failure why the first record cannot be decoded at present, or null */
  private Records records(String topic, PartitionRecords part, @Nullable List<DecodedRecord> decoded,
      @Nullable OttlaException failure) {
    PartitionJson json = PartitionJson.forProcessing(topic, part, format, decoded);
    long eventBytes = json.length() / Math.max(1, json.shown()) + FRAME_BYTES;
    return new Records() {
      @Override
      public int encodable() {
        return json.shown();
      }

      @Override
      public OttlaException problem() {
        if (failure != null) {
          return failure;
        }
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
