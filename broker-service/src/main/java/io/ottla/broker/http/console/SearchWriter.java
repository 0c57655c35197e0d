package io.ottla.broker.http.console;

import io.ottla.broker.http.api.EventWriter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.StreamedResponse;
import io.ottla.broker.http.api.records.read.PartitionJson;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.search.SearchOutput;
import io.ottla.broker.records.search.SearchScan;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes a search's events as server-sent events or as NDJSON. Not thread-safe. */
final class SearchWriter extends EventWriter implements SearchOutput {
  private static final int FRAME_BYTES = 32;

  private final String topic;
  private final RecordFormat format;
  private final boolean showsDecoded;
  private final SearchScan scan;
  private final Function<OttlaException, String> errors;

  /**
   * @param showsDecoded whether a hit has the decoded record, which the filter may see in any case
   * @param errors formats an error body
   */
  SearchWriter(StreamedResponse response, String topic, RecordFormat format, boolean showsDecoded, SearchScan scan,
      Function<OttlaException, String> errors) {
    super(response);
    this.topic = topic;
    this.format = format;
    this.showsDecoded = showsDecoded;
    this.scan = scan;
    this.errors = errors;
  }

  @Override
  public void begin() {
    // The first progress event follows immediately.
  }

  @Override
  public void hit(PartitionRecords hit, DecodedRecord decoded) {
    PartitionJson json = new PartitionJson(topic, hit, format, showsDecoded ? List.of(decoded) : null);
    if (json.shown() == 0) {
      long offset = hit.records().offset(0);
      throw new OttlaException(ErrorCode.UNDECODABLE_RECORD,
          "The record at offset " + offset + " of partition " + hit.partition() + " matches, but format="
              + format.embedded().shortName()
              + " cannot represent it. Continue at the cursor with format=auto.",
          Map.of("topic", topic, "partition", hit.partition(), "offset", offset));
    }
    JsonBytes out = buffer(json.length() + FRAME_BYTES);
    out.raw(JsonBytes.ascii(sse ? "event: hit\ndata: " : ""));
    json.writeOpenLine(out, 0);
    out.raw(JsonBytes.ascii(sse ? "}\n\n" : ",\"event\":\"hit\"}\n"));
    write(out);
  }

  @Override
  public void progress() {
    writeEvent("progress", null, "{" + counts() + ",\"cursor\":\"" + scan.cursor().text() + "\",\"order\":\""
        + scan.order() + "\"}");
  }

  @Override
  public void done(List<Integer> unavailable) {
    writeEvent("done", null, "{" + counts() + ",\"complete\":" + scan.isComplete() + ",\"unavailable\":"
        + unavailable.stream().map(String::valueOf).collect(Collectors.joining(",", "[", "]")) + ",\"cursor\":\""
        + scan.cursor().text() + "\"}");
  }

  private String counts() {
    return "\"scanned\":" + scan.scanned() + ",\"total\":" + scan.total() + ",\"hits\":" + scan.hits();
  }

  @Override
  public void failure(OttlaException failure) {
    Map<String, Object> details = new TreeMap<>(failure.details());
    details.put("cursor", scan.cursor().text());
    writeEvent("failure", null, errors.apply(new OttlaException(failure.code(), failure.getMessage(), details)));
  }

  @Override
  public void interrupted(OttlaException reason) {
    failure(reason.code().exception(
        "The broker has ended the search early, usually because it is stopping. Continue at the cursor on any "
            + "broker."));
  }

  @Override
  public long recordsWritten() {
    return scan.hits();
  }
}
