package io.ottla.broker.kafka;

import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one request within a memory allowance. The library checks each length against the rest of the frame, but a
 * frame full of empty elements still decodes to many times its size. This class therefore charges for each field.
 */
final class RequestDecoder extends ByteBufferAccessor {
  /** The average heap usage of a field, with its share of the enclosing objects. A field has at least one byte. */
  static final int FIELD_BYTES = 24;
  /** Bounds the number of topics, partitions or groups in a request, and thereby the size of its response. */
  static final int MAX_FIELDS = 250_000;
  /**
   * The library's hash table of topics is slow for colliding names, and a thread that serves all producers
   * fills the table of a Produce response. A request of 1 MiB with a batch for each topic stays below this limit.
   */
  private static final int MAX_PRODUCE_STRINGS = 16_000;
  /** The APIs whose strings are keys of the library's hash tables. A few thousand equal keys take minutes to insert. */
  private static final Set<ApiKeys> KEYED = Set.of(ApiKeys.PRODUCE, ApiKeys.OFFSET_FOR_LEADER_EPOCH,
      ApiKeys.DELETE_RECORDS, ApiKeys.CREATE_PARTITIONS, ApiKeys.ELECT_LEADERS, ApiKeys.DESCRIBE_LOG_DIRS,
      ApiKeys.ALTER_REPLICA_LOG_DIRS, ApiKeys.JOIN_GROUP, ApiKeys.OFFSET_DELETE);
  private static final int MAX_EQUAL_KEYS = 32;
  /** The APIs that have such keys too, but also repeat other strings. Only a deadline limits their decoding. */
  private static final Set<ApiKeys> TIMED =
      Set.of(ApiKeys.CREATE_TOPICS, ApiKeys.ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS);
  private static final long MAX_DECODING_MS = 2_000;
  private static final int PRODUCE_RESULT_BYTES = 640;
  private static final int FETCH_RESULT_BYTES = 320;

  /** @param decodedBytes the estimated heap usage of the request, without the frame that its records refer to */
  record Request(RequestHeaderData header, AbstractRequest body, long decodedBytes) {
    /**
     * Returns the estimated heap usage of the objects that the broker creates for the request's topics and partitions.
     * The handlers of the other APIs create fewer objects, or reserve their memory themselves.
     */
    long resultBytes() {
      return switch (body) {
        case ProduceRequest produce -> PRODUCE_RESULT_BYTES
            * produce.data().topicData().stream().mapToLong(topic -> 1L + topic.partitionData().size()).sum();
        case FetchRequest fetch -> FETCH_RESULT_BYTES
            * fetch.data().topics().stream().mapToLong(topic -> 1L + topic.partitions().size()).sum();
        default -> 0;
      };
    }
  }

  private final long allowance;
  private final BooleanSupplier overdue;
  private long used;
  private int fields;
  private int stringsLeft;
  /** The number of strings with each hash code, or null if the API may repeat strings. */
  private final @Nullable Map<Integer, Integer> hashCodes;

  private RequestDecoder(byte[] frame, long allowance, ApiKeys key, MonotonicClock clock) {
    super(ByteBuffer.wrap(frame));
    long deadlineMs = clock.millis() + MAX_DECODING_MS;
    this.overdue = TIMED.contains(key) ? () -> clock.millis() > deadlineMs : () -> false;
    this.stringsLeft = key == ApiKeys.PRODUCE ? MAX_PRODUCE_STRINGS : MAX_FIELDS;
    this.hashCodes = KEYED.contains(key) ? new HashMap<>() : null;
    this.allowance = allowance;
  }

  static Request decode(ApiKeys key, short version, byte[] frame, long allowance, MonotonicClock clock)
      throws CloseException {
    RequestDecoder in = new RequestDecoder(frame, allowance, key, clock);
    try {
      RequestHeaderData header = new RequestHeaderData(in, key.requestHeaderVersion(version));
      return new Request(header, AbstractRequest.parseRequest(key, version, in).request, in.used);
    } catch (RuntimeException e) {
      String request = "the " + key.name + " request of version " + version;
      throw in.isExhausted()
          ? CloseReason.REQUEST_TOO_LARGE.because(request + " has too many elements")
          : CloseReason.MALFORMED_REQUEST.because(request + " cannot be decoded: " + e);
    }
  }

  private boolean isExhausted() {
    return used > allowance || fields > MAX_FIELDS || stringsLeft < 0 || overdue.getAsBoolean();
  }

  private void charge(int bytes) {
    used += bytes;
    if (isExhausted()) {
      throw new IllegalArgumentException("the decoder's allowance is exhausted");
    }
  }

  private void chargeField() {
    fields++;
    charge(FIELD_BYTES);
  }

  @Override
  public byte readByte() {
    chargeField();
    return super.readByte();
  }

  @Override
  public short readShort() {
    chargeField();
    return super.readShort();
  }

  @Override
  public int readInt() {
    chargeField();
    return super.readInt();
  }

  @Override
  public long readLong() {
    chargeField();
    return super.readLong();
  }

  @Override
  public int readUnsignedVarint() {
    chargeField();
    return super.readUnsignedVarint();
  }

  @Override
  public byte[] readArray(int length) {
    if (length < 0 || length > remaining()) {
      throw new IllegalArgumentException("a field has " + length + " bytes, but only " + remaining() + " remain");
    }
    stringsLeft--;
    charge(length);
    return super.readArray(length);
  }

  @Override
  public String readString(int length) {
    String text = super.readString(length);
    if (hashCodes != null && hashCodes.merge(text.hashCode(), 1, Integer::sum) > MAX_EQUAL_KEYS) {
      throw new IllegalArgumentException("a name occurs more than " + MAX_EQUAL_KEYS + " times");
    }
    return text;
  }
}
