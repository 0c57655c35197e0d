package io.ottla.broker.registry.format.compatibility.protobuf;

import static java.util.Objects.requireNonNull;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Field;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Label;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;

/**
 * A breadth-first comparison of two Protobuf files, which matches messages by name and fields by number. It visits each
 * message once, including the imported messages that fields use, so its work is linear in the size of the files.
 */
public final class ProtobufCompatibility {
  private final ProtoModel reader;
  private final ProtoModel writer;
  private final Queue<String> pending = new ArrayDeque<>();
  private final Set<String> visited = new HashSet<>();
  private final List<Incompatibility> found = new ArrayList<>();

  private ProtobufCompatibility(ProtoModel reader, ProtoModel writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** Returns the first reasons why the reader cannot read the writer's data, or an empty list if it can. */
  public static List<Incompatibility> canRead(ProtoModel reader, ProtoModel writer) {
    if (!reader.packageName().equals(writer.packageName())) {
      return List.of(new Incompatibility("package", "PACKAGE_CHANGED", "the reader's package is '"
          + reader.packageName() + "', but the writer's is '" + writer.packageName() + "'"));
    }
    return new ProtobufCompatibility(reader, writer).compareFiles();
  }

  private List<Incompatibility> compareFiles() {
    Set<String> declared = new HashSet<>(reader.declared());
    for (String name : writer.declared()) {
      // The entry type of a map disappears or changes its name together with the field.
      if (message(writer, name).isMapEntry()) {
        continue;
      }
      if (declared.contains(name)) {
        visit(name);
      } else {
        report(name, "MESSAGE_REMOVED", "the reader's file lacks this message of the writer");
      }
    }
    while (!pending.isEmpty() && found.size() < Incompatibility.MAX_REPORTED) {
      String name = pending.remove();
      compareFields(name, message(reader, name), message(writer, name));
      compareOneofs(message(reader, name), message(writer, name));
    }
    return List.copyOf(found);
  }

  private void visit(String message) {
    if (visited.add(message)) {
      pending.add(message);
    }
  }

  private void compareFields(String path, Message read, Message written) {
    for (Field field : written.fields().values()) {
      Field counterpart = read.fields().get(field.number());
      if (field.label() == Label.REQUIRED && (counterpart == null || counterpart.label() != Label.REQUIRED)) {
        report(path + "." + field.name(), "REQUIRED_FIELD_REMOVED",
            "field " + field.number() + " is required in the writer, but not in the reader");
      }
    }
    for (Field field : read.fields().values()) {
      Field counterpart = written.fields().get(field.number());
      if (field.label() == Label.REQUIRED && (counterpart == null || counterpart.label() != Label.REQUIRED)) {
        report(path + "." + field.name(), "REQUIRED_FIELD_ADDED",
            "field " + field.number() + " is required in the reader, but not in the writer");
      }
      if (counterpart != null) {
        compareTypes(path + "." + field.name(), field, counterpart);
      }
    }
  }

  private void compareTypes(String path, Field read, Field written) {
    String readMessage = read.messageName();
    String writtenMessage = written.messageName();
    if (readMessage != null && writtenMessage != null && message(reader, readMessage).isMapEntry()
        && message(writer, writtenMessage).isMapEntry()) {
      // The value of a map is never a map, so this recursion has one level.
      compareFields(path, message(reader, readMessage), message(writer, writtenMessage));
    } else if (read.type().encoding() != written.type().encoding() || !Objects.equals(readMessage, writtenMessage)) {
      report(path, "FIELD_TYPE_CHANGED", "field " + read.number() + " has the type " + typeOf(read)
          + " in the reader, but " + typeOf(written) + " in the writer");
    } else if (readMessage != null) {
      visit(readMessage);
    } else if (read.type().isPackable() && (read.label() == Label.REPEATED) != (written.label() == Label.REPEATED)) {
      report(path, "FIELD_LABEL_CHANGED", "the numeric field " + read.number() + " is repeated only in the "
          + (read.label() == Label.REPEATED ? "reader" : "writer"));
    }
  }

  /** Matches oneofs by name, or else by a common field, because the name of a oneof is not part of the data. */
  private void compareOneofs(Message read, Message written) {
    Set<String> readOneofs = new HashSet<>();
    // For each oneof of the reader, the writer's form of its first field.
    Map<String, Field> firstFields = new HashMap<>();
    Map<String, String> renamed = new HashMap<>();
    for (Field field : read.fields().values()) {
      String oneof = field.oneof();
      Field counterpart = written.fields().get(field.number());
      if (oneof == null) {
        continue;
      }
      readOneofs.add(oneof);
      if (counterpart == null) {
        continue;
      }
      String origin = counterpart.oneof();
      if (origin != null) {
        renamed.putIfAbsent(origin, oneof);
      }
      Field first = firstFields.putIfAbsent(oneof, counterpart);
      if (first != null && (origin == null || !origin.equals(first.oneof()))) {
        report(read.name() + "." + oneof,
            origin == null && first.oneof() == null ? "MULTIPLE_FIELDS_MOVED_TO_ONEOF"
                : "FIELD_MOVED_TO_EXISTING_ONEOF",
            "the writer can set both field " + first.number() + " and field " + field.number()
                + ", but the reader's oneof keeps only one of them");
      }
    }
    for (Field field : written.fields().values()) {
      String origin = field.oneof();
      String oneof = origin == null ? null : renamed.getOrDefault(origin, origin);
      Field counterpart = read.fields().get(field.number());
      if (oneof != null && readOneofs.contains(oneof) && (counterpart == null || !oneof.equals(counterpart.oneof()))) {
        report(written.name() + "." + field.name(), "ONEOF_FIELD_REMOVED",
            "field " + field.number() + " of the writer's oneof " + origin + " is missing from the reader's oneof");
      }
    }
  }

  private static String typeOf(Field field) {
    String type = field.type().name().toLowerCase(Locale.ROOT);
    return field.messageName() == null ? type : type + " " + field.messageName();
  }

  private static Message message(ProtoModel file, String name) {
    return requireNonNull(file.messages().get(name), name);
  }

  private void report(String path, String rule, String message) {
    if (found.size() < Incompatibility.MAX_REPORTED) {
      found.add(new Incompatibility(path, rule, message));
    }
  }
}
