package io.ottla.cli.produce;

import io.ottla.cli.produce.InputOptions.LineEnds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records that {@code produce} reads from a text, its notes, and the error that stopped it (empty if none did). */
record Parsed(List<InputRecord> records, List<String> notes, String error) {
  static Parsed of(String input, InputFormat format, String keyField) {
    return of(input, options(format, keyField, CsvOptions.NONE), false);
  }

  static InputOptions options(InputFormat format, String keyField, CsvOptions csv) {
    return new InputOptions(format, null, false, LineEnds.AUTO, keyField, "", null, csv, true, false);
  }

  static Parsed of(String input, InputOptions options, boolean skipRejected) {
    return of(input.getBytes(StandardCharsets.UTF_8), options, skipRejected);
  }

  static Parsed of(byte[] input, InputOptions options, boolean skipRejected) {
    List<InputRecord> records = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    try {
      RecordSource source = new ProduceInput(options, skipRejected, notes::add)
          .open(new ByteArrayInputStream(input));
      for (InputRecord next = source.next(); next != null; next = source.next()) {
        records.add(next);
      }
      return new Parsed(records, notes, "");
    } catch (BadLine e) {
      return new Parsed(records, notes, "line " + e.line() + ": " + e.reason() + "; " + e.remedy());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  static String text(byte @Nullable [] bytes) {
    return bytes == null ? "(null)" : new String(bytes, StandardCharsets.UTF_8);
  }

  List<String> values() {
    return records.stream().map(one -> text(one.value())).toList();
  }
}
