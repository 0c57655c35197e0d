package io.ottla.broker.records.decode;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * How one request or stream decodes its records. It holds no memory and caches nothing, so a stream observes changed
 * topic settings and ACLs with its next page. Not thread-safe.
 */
public final class Decoding {
  private final BrokerView view;
  private final RegisteredSchemas schemas;
  private final IntPredicate mayRead;
  private final DecodeMode mode;
  /** A stream waits only once for unreachable controllers because of bytes that merely resemble a schema id. */
  private boolean catchUpFailed;

  Decoding(BrokerView view, RegisteredSchemas schemas, IntPredicate mayRead, DecodeMode mode) {
    this.view = view;
    this.schemas = schemas;
    this.mayRead = mayRead;
    this.mode = mode;
  }

  /** Returns whether any record of the topic may be decoded. */
  public boolean appliesTo(String topic) {
    if (mode != DecodeMode.TYPED) {
      return mode != DecodeMode.NEVER;
    }
    TopicImage known = topic(topic);
    return known != null && known.isTyped();
  }

  /** Returns whether the keys or the values of the topic may be decoded. */
  boolean appliesTo(String topic, RecordPart part) {
    return mode == DecodeMode.TYPED ? isTyped(topic, part) : mode != DecodeMode.NEVER;
  }

  /** Starts a page whose keys and values have at most {@code maxBytes} after decoding. */
  public DecodedPage page(int maxBytes, HeldMemory memory) {
    return new DecodedPage(this, maxBytes, memory);
  }

  /** Returns a decoder for the records of one read. */
  public RecordDecoder decoder(HeldMemory memory) {
    return new RecordDecoder(this, new WriterSchemas(this, schemas, mayRead), memory);
  }

  boolean isRegistered(int schemaId) {
    return schemas.image().schema(schemaId).isPresent();
  }

  DecodeMode mode() {
    return mode;
  }

  boolean isTyped(String topic, RecordPart part) {
    TopicImage known = topic(topic);
    return known != null && known.typing().rule(part).isTyped();
  }

  private @Nullable TopicImage topic(String name) {
    return view.image().topic(name).orElse(null);
  }

  boolean hasCatchUpFailed() {
    return catchUpFailed;
  }

  void setCatchUpFailed(boolean failed) {
    catchUpFailed = failed;
  }
}
