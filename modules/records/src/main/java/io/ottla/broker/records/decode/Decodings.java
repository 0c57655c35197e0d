package io.ottla.broker.records.decode;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.RegistryAccess;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.TopicKeys;
import io.ottla.common.security.Caller;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The entry point of decoding, with the ACLs of the schema registry. Thread-safe. */
public final class Decodings {
  private final BrokerView view;
  private final RegisteredSchemas schemas;
  private final BiPredicate<Caller, Integer> mayRead;

  /** @param mayRead returns whether a principal may read the schema with an id, see {@link RegistryAccess} */
  public Decodings(BrokerView view, RegisteredSchemas schemas, BiPredicate<Caller, Integer> mayRead) {
    this.view = view;
    this.schemas = schemas;
    this.mayRead = mayRead;
  }

  /** Returns whether the stored keys of a topic are text. */
  public boolean hasTextKeys(String topic) {
    return TopicKeys.areText(view.image(), topic);
  }

  /** @param reader the principal whose ACLs apply, or null for a subscription without an owner */
  public Decoding forReader(@Nullable Caller reader, DecodeMode mode) {
    return new Decoding(view, schemas, id -> reader == null || mayRead.test(reader, id), mode);
  }
}
