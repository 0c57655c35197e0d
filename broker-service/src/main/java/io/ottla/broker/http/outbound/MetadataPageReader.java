package io.ottla.broker.http.outbound;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.broker.MetadataFetchResponse;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A streaming parser for a {@link MetadataFetchResponse}. It builds no JSON tree: an entry's records stay unparsed
 * until the response is known to be for the right cluster and log position. Unknown fields are skipped, as in all
 * messages between nodes. An instance is used only once.
 */
final class MetadataPageReader {
  private final byte[] body;
  private final JsonParser json;

  private MetadataPageReader(byte[] body, JsonParser json) {
    this.body = body;
    this.json = json;
  }

  /** Parses a response body, and throws {@link IOException} if it is not a valid metadata response. */
  static Result read(byte[] body) throws IOException {
    try (JsonParser json = WireJson.mapper().createParser(body)) {
      return new MetadataPageReader(body, json).page();
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  /** A page of the metadata log, and the current Raft leader, which is null if the responding controller knows none. */
  record Result(MetadataPage page, @Nullable LeaderAddress leader) {}

  private Result page() throws IOException {
    require(json.nextToken() == JsonToken.START_OBJECT, "the metadata response is not a JSON object");
    String clusterId = null;
    Long term = null;
    Long commitIndex = null;
    Long logStartIndex = null;
    LeaderAddress leader = null;
    List<MetadataPage.Entry> entries = null;
    EntryId previous = null;
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      json.nextToken();
      switch (field) {
        case "clusterId" -> clusterId = json.getString();
        case "term" -> term = json.getLongValue();
        case "commitIndex" -> commitIndex = json.getLongValue();
        case "logStartIndex" -> logStartIndex = json.getLongValue();
        case "leader" -> leader = WireJson.mapper().readValue(json, LeaderAddress.class);
        case "entries" -> entries = entries();
        case "previous" -> previous = WireJson.mapper().readValue(json, EntryId.class);
        default -> json.skipChildren();
      }
    }
    return new Result(new MetadataPage(present(clusterId), present(term), present(commitIndex),
        present(logStartIndex), leader != null, present(entries), previous), leader);
  }

  private List<MetadataPage.Entry> entries() throws IOException {
    require(json.currentToken() == JsonToken.START_ARRAY, "'entries' in the metadata response is not an array");
    List<MetadataPage.Entry> entries = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      require(json.currentToken() == JsonToken.START_OBJECT, "an entry in the metadata response is not an object");
      entries.add(entry());
    }
    return entries;
  }

  private MetadataPage.Entry entry() throws IOException {
    Long index = null;
    Long term = null;
    byte[] records = null;
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      json.nextToken();
      switch (field) {
        case "index" -> index = json.getLongValue();
        case "term" -> term = json.getLongValue();
        case "records" -> records = array();
        default -> json.skipChildren();
      }
    }
    return new MetadataPage.Entry(present(index), present(term), present(records));
  }

  /** Returns the raw bytes of the array that starts at the current token. */
  private byte[] array() throws IOException {
    require(json.currentToken() == JsonToken.START_ARRAY, "'records' in the metadata response is not an array");
    int from = (int) json.currentTokenLocation().getByteOffset();
    json.skipChildren();
    return Arrays.copyOfRange(body, from, (int) json.currentLocation().getByteOffset());
  }

  private static <T> T present(@Nullable T value) throws IOException {
    if (value == null) {
      throw new IOException("the metadata response lacks a required field");
    }
    return value;
  }

  private static void require(boolean holds, String violation) throws IOException {
    if (!holds) {
      throw new IOException(violation);
    }
  }
}
