package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathLayout;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.protobuf.TextPrinter.Entries;
import io.ottla.broker.registry.format.protobuf.codec.MessageTypes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A linked Protobuf file. Its normalized text and its codecs are built on first use. */
final class ProtobufSchema implements ParsedSchema {
  private static final int BASE_WEIGHT = 2048;

  private final FileDescriptor file;
  private final String canonicalText;
  private final String serializedText;
  private final long weight;
  private final PathLayout layout;
  private final Entries entries;
  private volatile @Nullable String normalizedText;
  private volatile @Nullable MessageTypes types;

  ProtobufSchema(FileDescriptor file, String canonicalText, String serializedText, long descriptorBytes,
      PathLayout layout, Entries entries) {
    this.file = file;
    this.canonicalText = canonicalText;
    this.serializedText = serializedText;
    this.weight = BASE_WEIGHT + descriptorBytes + 3L * canonicalText.length() + serializedText.length()
        + layout.characters();
    this.layout = layout;
    this.entries = entries;
  }

  FileDescriptor file() {
    return file;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  /** Throws {@code InvalidSchemaException} if the qualified names make the text too large. */
  @Override
  public String normalizedText() {
    String text = normalizedText;
    if (text == null) {
      text = TextPrinter.printSorted(source(), entries);
      normalizedText = text;
    }
    return text;
  }

  @Override
  public String lookupText() {
    return TextPrinter.printSorted(NestedTypes.moveLast(source(), NestedTypes::isEntry), Entries.AS_MAPS);
  }

  private FileDescriptorProto source() {
    return new OptionInterpreter(file, new SchemaWeight()).source();
  }

  @Override
  public PathLayout layout() {
    return layout;
  }

  @Override
  public String serializedText() {
    return serializedText;
  }

  @Override
  public long weight() {
    return weight;
  }

  @Override
  public List<Incompatibility> canRead(ParsedSchema writer, boolean lenient) {
    return DescriptorCompatibility.canRead(file, ((ProtobufSchema) writer).file);
  }

  /** Accepts a full name, or a name without the package. */
  @Override
  public List<Integer> messagePath(@Nullable String messageName) {
    if (messageName == null) {
      return List.of(0);
    }
    String name = messageName.startsWith(".") ? messageName.substring(1) : messageName;
    for (String fullName : List.of(name, Names.qualify(file.getPackage(), name))) {
      Descriptor message = types().descriptor(fullName);
      if (message != null && file.equals(message.getFile()) && !message.getOptions().getMapEntry()) {
        List<Integer> path = new ArrayList<>();
        for (Descriptor level = message; level != null; level = level.getContainingType()) {
          path.addFirst(level.getIndex());
        }
        return List.copyOf(path);
      }
    }
    throw new InvalidPayloadException("", "the schema does not define the message " + messageName);
  }

  @Override
  public PayloadCodec codec(List<Integer> messagePath) {
    Descriptor message = null;
    for (int index : messagePath) {
      if (index < 0 || index >= (message == null ? file.getMessageTypeCount() : message.getNestedTypeCount())) {
        throw noMessageAt(messagePath);
      }
      message = message == null ? file.getMessageType(index) : message.getNestedType(index);
    }
    if (message == null || message.getOptions().getMapEntry()) {
      throw noMessageAt(messagePath);
    }
    return types().codec(message);
  }

  private static InvalidPayloadException noMessageAt(List<Integer> messagePath) {
    return new InvalidPayloadException("", "the schema has no message at the message path " + messagePath);
  }

  private MessageTypes types() {
    MessageTypes result = types;
    if (result == null) {
      result = new MessageTypes(file);
      types = result;
    }
    return result;
  }
}
