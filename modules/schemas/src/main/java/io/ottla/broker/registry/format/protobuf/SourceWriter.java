package io.ottla.broker.registry.format.protobuf;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.Collection;
import java.util.function.Consumer;

/** Builds indented text, up to the size limit of a schema. */
final class SourceWriter {
  private final StringBuilder out = new StringBuilder();
  private int depth;
  private boolean needsBlankLine;
  private boolean atStartOfBlock = true;

  /** Appends text, and indents each of its lines. */
  SourceWriter append(String text) {
    if (needsBlankLine) {
      out.append('\n');
    }
    needsBlankLine = false;
    atStartOfBlock = false;
    for (int start = 0; start < text.length();) {
      int lineBreak = text.indexOf('\n', start);
      int end = lineBreak < 0 ? text.length() : lineBreak + 1;
      if (!out.isEmpty() && out.charAt(out.length() - 1) == '\n') {
        out.repeat(' ', 2 * depth);
      }
      out.append(text, start, end);
      start = end;
      if (out.length() > SchemaText.MAX_BYTES) {
        throw tooLarge();
      }
    }
    return this;
  }

  static InvalidSchemaException tooLarge() {
    return InvalidSchemaException.tooLarge("When the registry prints the schema as .proto text, the text exceeds "
        + SchemaText.MAX_BYTES + " bytes. Split the schema into several files.");
  }

  /** Separates any further text in the current block from the earlier text by a blank line. */
  void paragraph() {
    needsBlankLine = !atStartOfBlock;
  }

  void block(String header, Runnable body) {
    append(header + " {\n");
    atStartOfBlock = true;
    depth++;
    body.run();
    depth--;
    needsBlankLine = false;
    append("}\n");
  }

  /** Appends a comma-separated list with one element on each line. */
  <T> void list(String open, Collection<T> elements, String close, Consumer<T> printer) {
    append(open);
    depth++;
    String separator = "\n";
    for (T element : elements) {
      append(separator);
      printer.accept(element);
      separator = ",\n";
    }
    depth--;
    append(elements.isEmpty() ? close : "\n" + close);
  }

  String text() {
    return out.toString();
  }
}
