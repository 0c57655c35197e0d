package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The message types of a schema and its imports. The tables for a type are built on first use. Thread-safe. */
public final class MessageTypes {
  private final Map<String, Descriptor> descriptors = new HashMap<>();
  private final Map<Descriptor, List<FieldDescriptor>> extensions;
  private final Map<Descriptor, MessageType> types = new ConcurrentHashMap<>();

  public MessageTypes(FileDescriptor file) {
    Declarations declarations = Declarations.of(List.of(file));
    declarations.messages().forEach(message -> descriptors.putIfAbsent(message.getFullName(), message));
    extensions = declarations.extensions().stream().collect(Collectors.groupingBy(FieldDescriptor::getContainingType));
  }

  public @Nullable Descriptor descriptor(String fullName) {
    return descriptors.get(fullName);
  }

  public PayloadCodec codec(Descriptor message) {
    return new ProtobufCodec(this, type(message));
  }

  MessageType type(Descriptor message) {
    MessageType type = types.get(message);
    return type != null ? type
        : types.computeIfAbsent(message,
            _ -> new MessageType(message, extensions.getOrDefault(message, List.of()), this));
  }

  /** Returns the type of an {@code Any}. The URL is only a name, and is never fetched. */
  MessageType typeOfUrl(String url) {
    String name = url.substring(url.lastIndexOf('/') + 1);
    Descriptor message = descriptors.containsKey(name) ? descriptors.get(name) : JsonForm.wellKnownType(name);
    if (message == null || url.indexOf('/') < 0) {
      throw new InvalidPayloadException("/@type",
          "neither the schema nor its imports define a message for the type URL \"" + url + "\"");
    }
    return type(message);
  }
}
