package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.SchemaText;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The message types of a schema and its imports, and the library's parser and printers for them. Thread-safe. */
public final class MessageTypes {
  private static final int MAX_TYPE_URL_LENGTH = 8192;
  private static final int MAX_QUOTED_LENGTH = 200;
  private static final int MAX_UNDECLARED_NUMBERS = 256;

  private final Map<String, Descriptor> descriptors = new HashMap<>();
  private final Map<Descriptor, Map<Integer, FieldDescriptor>> extensions = new HashMap<>();
  private final Map<Descriptor, MessageType> types = new ConcurrentHashMap<>();
  private final Set<Map.Entry<EnumDescriptor, Integer>> undeclaredNumbers = new HashSet<>();
  private final ExtensionRegistry extensionRegistry = ExtensionRegistry.newInstance();
  private final TypeRegistry typeRegistry;
  private final JsonFormat.Parser parser;
  private final JsonFormat.Printer proxyPrinter;
  private final JsonFormat.Printer plainPrinter;

  public MessageTypes(FileDescriptor file) {
    Declarations declarations = Declarations.of(List.of(file));
    declarations.messages().forEach(message -> descriptors.putIfAbsent(message.getFullName(), message));
    declarations.extensions().forEach(this::addExtension);
    typeRegistry = TypeRegistry.newBuilder().add(file.getMessageTypes()).add(JsonForm.WELL_KNOWN.values()).build();
    JsonFormat.Parser jsonParser = JsonFormat.parser().usingTypeRegistry(typeRegistry);
    // Sorting also removes the earlier entries of a key that occurs twice.
    JsonFormat.Printer printer = JsonFormat.printer().usingTypeRegistry(typeRegistry).alwaysPrintFieldsWithNoPresence()
        .sortingMapKeys().omittingInsignificantWhitespace();
    if (!extensions.isEmpty()) {
      jsonParser = withHiddenOption(jsonParser, "usingExtensionRegistry", extensionRegistry);
      printer = withHiddenOption(printer, "usingExtensionRegistry", extensionRegistry);
      printer = withHiddenOption(printer, "printingFullyQualifiedExtensionNames");
    }
    parser = jsonParser;
    proxyPrinter = printer;
    plainPrinter = printer.preservingProtoFieldNames();
  }

  private void addExtension(FieldDescriptor extension) {
    if (extensions.computeIfAbsent(extension.getContainingType(), _ -> new HashMap<>())
        .putIfAbsent(extension.getNumber(), extension) != null) {
      return;
    }
    if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      extensionRegistry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
    } else {
      extensionRegistry.add(extension);
    }
  }

  /** The library's options for proto2 extensions are package-private. Without them, JSON would lose these fields. */
  @SuppressWarnings("unchecked")
  private static <T> T withHiddenOption(T target, String option, Object... arguments) {
    try {
      Method method = target.getClass().getDeclaredMethod(option,
          Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new));
      method.setAccessible(true);
      return (T) method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of JsonFormat has no option " + option + ".", e);
    }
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
            _ -> new MessageType(message, extensions.getOrDefault(message, Map.of()).values(), this));
  }

  /** Returns the type of an {@code Any}. The URL is only a name, and is never fetched. */
  MessageType typeOfUrl(String url) {
    int slash = url.lastIndexOf('/');
    Descriptor message = slash < 0 || url.length() > MAX_TYPE_URL_LENGTH ? null
        : typeRegistry.find(url.substring(slash + 1));
    if (message == null) {
      throw new InvalidPayloadException("/" + JsonForm.TYPE_MEMBER, "neither the schema nor its imports define a "
          + "message for the type URL \"" + SchemaText.shorten(url, MAX_QUOTED_LENGTH) + "\"");
    }
    return type(message);
  }

  /**
   * Limits the undeclared numbers of open enums. The library adds each number to a table in the enum's descriptor,
   * which outlives the request and its memory budget.
   */
  synchronized void addUndeclaredNumber(EnumDescriptor type, int number) {
    Map.Entry<EnumDescriptor, Integer> entry = Map.entry(type, number);
    if (undeclaredNumbers.size() == MAX_UNDECLARED_NUMBERS && !undeclaredNumbers.contains(entry)) {
      throw InvalidPayloadException.limit("the values of this schema use more than " + MAX_UNDECLARED_NUMBERS
          + " undeclared enum numbers; register a version that declares " + number + " in " + type.getFullName());
    }
    undeclaredNumbers.add(entry);
  }

  ExtensionRegistry extensionRegistry() {
    return extensionRegistry;
  }

  JsonFormat.Parser parser() {
    return parser;
  }

  JsonFormat.Printer printer(JsonMapping mapping) {
    return mapping == JsonMapping.PROXY ? proxyPrinter : plainPrinter;
  }
}
