package io.ottla.broker.kafka;

import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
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
  /** A request of 1 MiB with a batch for each topic stays below this limit. */
  private static final int MAX_PRODUCE_STRINGS = 16_000;
  /** The APIs whose requests or responses keep keys that the client has chosen in the library's hash tables. */
  private static final Set<ApiKeys> KEYED = EnumSet.of(ApiKeys.PRODUCE, ApiKeys.METADATA, ApiKeys.JOIN_GROUP,
      ApiKeys.CREATE_TOPICS, ApiKeys.DELETE_TOPICS, ApiKeys.DELETE_RECORDS, ApiKeys.OFFSET_FOR_LEADER_EPOCH,
      ApiKeys.ALTER_CONFIGS, ApiKeys.ALTER_REPLICA_LOG_DIRS, ApiKeys.DESCRIBE_LOG_DIRS, ApiKeys.CREATE_PARTITIONS,
      ApiKeys.DELETE_GROUPS, ApiKeys.ELECT_LEADERS, ApiKeys.INCREMENTAL_ALTER_CONFIGS, ApiKeys.OFFSET_DELETE,
      ApiKeys.DESCRIBE_PRODUCERS, ApiKeys.ADD_PARTITIONS_TO_TXN, ApiKeys.DESCRIBE_TOPIC_PARTITIONS);
  /**
   * These APIs have such tables only in their requests, so their handlers, which may wait for records, are not
   * isolated. Their single bytes are the types of acknowledgements, which do not make a request large.
   */
  private static final Set<ApiKeys> KEYED_REQUESTS = EnumSet.of(ApiKeys.SHARE_FETCH, ApiKeys.SHARE_ACKNOWLEDGE);
  /** A request of these APIs with more fields is large: see {@link LargeRequests}. */
  static final int MAX_SMALL_FIELDS = 512;
  /**
   * A Produce request keeps only its topics in a hash table, so its partitions do not make it large. Its keys are its
   * strings, unknown tags and topic ids.
   */
  static final int MAX_SMALL_PRODUCE_KEYS = 128;
  private static final long MAX_DECODING_MS = 2_000;
  private static final int PRODUCE_RESULT_BYTES = 640;
  private static final int FETCH_RESULT_BYTES = 320;

  /**
   * A decoded request.
   *
   * @param decodedBytes the estimated heap usage of the request, without the frame that its records refer to
   * @param large whether the request is subject to {@link LargeRequests}
   */
  record Request(RequestHeaderData header, AbstractRequest body, long decodedBytes, boolean large) {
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
        case ShareFetchRequest fetch -> FETCH_RESULT_BYTES
            * fetch.data().topics().stream().mapToLong(topic -> 1L + topic.partitions().size()).sum();
        case ShareAcknowledgeRequest acknowledge -> FETCH_RESULT_BYTES
            * acknowledge.data().topics().stream().mapToLong(topic -> 1L + topic.partitions().size()).sum();
        default -> 0;
      };
    }
  }

  private enum Size {
    SMALL,
    LARGE
  }

  private final ApiKeys key;
  private final long allowance;
  private final Size maxSize;
  private final BooleanSupplier overdue;
  private long used;
  private int fields;
  private int smallFields;
  private int stringsLeft;
  private int keys;

  private RequestDecoder(ApiKeys key, byte[] frame, long allowance, Size maxSize, BooleanSupplier overdue) {
    super(ByteBuffer.wrap(frame));
    this.key = key;
    this.allowance = allowance;
    this.maxSize = maxSize;
    this.overdue = overdue;
    this.stringsLeft = key == ApiKeys.PRODUCE ? MAX_PRODUCE_STRINGS : MAX_FIELDS;
  }

  /** Decodes a request in a short time, or returns null if the request is large. */
  static @Nullable Request decodeIfSmall(ApiKeys key, short version, byte[] frame, long allowance)
      throws CloseException {
    RequestDecoder in = new RequestDecoder(key, frame, allowance, Size.SMALL, () -> false);
    try {
      return in.read(version);
    } catch (CloseException e) {
      if (in.isLarge()) {
        return null;
      }
      throw e;
    }
  }

  /** Decodes a request of any size. The decoder checks a deadline before each field. */
  static Request decode(ApiKeys key, short version, byte[] frame, long allowance, MonotonicClock clock)
      throws CloseException {
    long deadlineMs = clock.millis() + MAX_DECODING_MS;
    return new RequestDecoder(key, frame, allowance, Size.LARGE, () -> clock.millis() > deadlineMs).read(version);
  }

  private Request read(short version) throws CloseException {
    try {
      RequestHeaderData header = new RequestHeaderData(this, key.requestHeaderVersion(version));
      AbstractRequest body = AbstractRequest.parseRequest(key, version, this).request;
      return new Request(header, body, used, KEYED.contains(key) && isLarge());
    } catch (RuntimeException e) {
      String request = "the " + key.name + " request of version " + version;
      throw isExhausted()
          ? CloseReason.REQUEST_TOO_LARGE.because(request + " has too many elements")
          : CloseReason.MALFORMED_REQUEST.because(request + " cannot be decoded: " + e);
    }
  }

  private static boolean isKeyed(ApiKeys key) {
    return KEYED.contains(key) || KEYED_REQUESTS.contains(key);
  }

  private boolean isLarge() {
    return key == ApiKeys.PRODUCE ? keys > MAX_SMALL_PRODUCE_KEYS
        : (fields - smallFields > MAX_SMALL_FIELDS && isKeyed(key));
  }

  private boolean isExhausted() {
    return used > allowance || fields > MAX_FIELDS || (maxSize == Size.SMALL && isLarge()) || stringsLeft < 0
        || overdue.getAsBoolean();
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
    smallFields += KEYED_REQUESTS.contains(key) ? 1 : 0;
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
  public Uuid readUuid() {
    keys++;
    return super.readUuid();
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
    keys++;
    charge(length);
    return super.readArray(length);
  }
}
