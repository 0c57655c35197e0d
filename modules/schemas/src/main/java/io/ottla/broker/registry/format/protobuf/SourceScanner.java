package io.ottla.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * A lexical pass before Wire's parser. It enforces the limits that keep the parser's recursion, time and memory
 * bounded, and rewrites the tokens that Wire reads differently from protoc. Comments become spaces. Integers become
 * decimal, and exponents lose their plus sign. Strings become ASCII, so that each character that Wire returns is one
 * byte. Line numbers do not change.
 */
final class SourceScanner {
  /** Wire compares each top-level declaration with all earlier ones. */
  static final int MAX_TOP_LEVEL_DECLARATIONS = 10_000;
  /** The innermost message can contain an enum or a oneof, whose options nest further. */
  private static final int MAX_BRACKET_DEPTH = SchemaText.MAX_DEPTH + 50;
  private static final Pattern OCTAL = Pattern.compile("0[0-7]{1,22}");
  private static final Pattern HEXADECIMAL = Pattern.compile("0[xX][0-9a-fA-F]{1,16}");

  private final String text;
  private final SchemaWeight weight;
  private final StringBuilder out;
  private int position;
  private int line = 1;
  private int depth;
  private int topLevelDeclarations;
  /** The position in the output after the last white space or punctuation that can end a name. */
  private int startOfName;
  private int longestName;

  private SourceScanner(String text, SchemaWeight weight) {
    this.text = text;
    this.weight = weight;
    this.out = new StringBuilder(text.length());
  }

  static String prepare(String text, SchemaWeight weight) {
    SourceScanner scanner = new SourceScanner(text, weight);
    while (scanner.position < text.length()) {
      scanner.token();
    }
    return scanner.out.toString();
  }

  private void token() {
    char c = text.charAt(position);
    if (text.startsWith("//", position)) {
      int end = text.indexOf('\n', position);
      position = end < 0 ? text.length() : end;
    } else if (text.startsWith("/*", position)) {
      endName();
      blockComment();
      startOfName = out.length();
    } else if (c == '"' || c == '\'') {
      endName();
      string(c);
      startOfName = out.length();
    } else if (isDigit(c) || (c == '.' && position + 1 < text.length() && isDigit(text.charAt(position + 1)))) {
      number();
    } else if (isWordPart(c)) {
      while (position < text.length() && isWordPart(text.charAt(position))) {
        out.append(text.charAt(position++));
      }
    } else {
      punctuation(c);
    }
  }

  private void blockComment() {
    int end = text.indexOf("*/", position + 2);
    if (end < 0) {
      throw syntaxError("the comment is not closed");
    }
    while (position < end + 2) {
      if (text.charAt(position++) == '\n') {
        line++;
        out.append('\n');
      } else {
        out.append(' ');
      }
    }
  }

  private void string(char quote) {
    int start = ++position;
    while (position < text.length() && text.charAt(position) != quote) {
      position += text.charAt(position) == '\\' ? 2 : 1;
    }
    if (position >= text.length()) {
      throw syntaxError("the string is not closed");
    }
    String content = text.substring(start, position++);
    try {
      ByteString bytes = content.indexOf('\\') < 0 ? ByteString.copyFrom(content, UTF_8)
          : TextFormat.unescapeBytes(content);
      out.append('"').append(TextFormat.escapeBytes(bytes)).append('"');
    } catch (TextFormat.InvalidEscapeSequenceException e) {
      throw syntaxError("the string has an invalid escape sequence");
    }
    int lineBreaks = (int) content.chars().filter(c -> c == '\n').count();
    line += lineBreaks;
    out.repeat('\n', lineBreaks);
  }

  private void number() {
    int start = position;
    while (position < text.length() && continuesNumber(text.charAt(position))) {
      position++;
    }
    String number = text.substring(start, position);
    // Digits that follow more than a sign are part of a name, such as the package db-01.
    boolean mayHaveRadix = number.charAt(0) == '0' && out.length() <= startOfName + 1;
    if (mayHaveRadix && OCTAL.matcher(number).matches()) {
      out.append(new BigInteger(number, 8));
    } else if (mayHaveRadix && HEXADECIMAL.matcher(number).matches()) {
      out.append(new BigInteger(number.substring(2), 16));
    } else {
      out.append(number.replace("+", ""));
    }
  }

  private boolean continuesNumber(char c) {
    return isWordPart(c) || c == '.'
        || ((c == '+' || c == '-') && Character.toLowerCase(text.charAt(position - 1)) == 'e');
  }

  private void punctuation(char c) {
    if (c != '.' && c != '-') {
      endName();
    }
    switch (c) {
      case '\n' -> line++;
      case ';' -> weight.add(SchemaWeight.DECLARATION);
      case '.', ',', ':', '=' -> weight.add(SchemaWeight.ELEMENT);
      case '{', '[', '<' -> open(c);
      case '}', ']', '>' -> depth = Math.max(0, depth - 1);
      default -> {
        // Wire reports any unexpected character.
      }
    }
    out.append(c == '\f' || c == 0x0b ? ' ' : c);
    position++;
  }

  private void endName() {
    longestName = Math.max(longestName, out.length() - startOfName);
    startOfName = out.length() + 1;
  }

  private void open(char bracket) {
    // Wire builds the full name of each message before any limit on names applies.
    weight.add(bracket == '[' ? SchemaWeight.ELEMENT : SchemaWeight.DECLARATION + (depth + 1L) * longestName);
    if (depth == 0 && ++topLevelDeclarations > MAX_TOP_LEVEL_DECLARATIONS) {
      throw InvalidSchemaException.tooLarge("The schema has more than " + MAX_TOP_LEVEL_DECLARATIONS
          + " top-level declarations. Split it into several files.");
    }
    if (++depth > MAX_BRACKET_DEPTH) {
      throw nestedTooDeeply();
    }
  }

  static InvalidSchemaException nestedTooDeeply() {
    return InvalidSchemaException.tooLarge("The schema has more than " + SchemaText.MAX_DEPTH + " levels of nesting.");
  }

  private InvalidSchemaException syntaxError(String problem) {
    return new InvalidSchemaException("Syntax error in line " + line + ": " + problem + ".");
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(char c) {
    return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
