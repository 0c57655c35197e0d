package io.ottla.cli.produce;

import io.ottla.cli.produce.InputOptions.LineEnds;
import io.ottla.formats.text.Lines;
import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the bytes on standard input to records. The format is detected from the start of the input. If that part is
 * invalid or ambiguous, the input is rejected before the first record is sent.
 */
final class ProduceInput {
  static final String NAME_THE_CHARSET = "name the input's charset with --encoding, such as windows-1252 or utf-16le, "
      + "or use --encoding binary to send every line unchanged";

  private final InputOptions options;
  private final boolean skipRejected;
  private final Consumer<String> notices;

  /**
   * @param skipRejected whether invalid lines are skipped
   * @param notices receives notices about interpretations of the input that the user may not expect
   */
  ProduceInput(InputOptions options, boolean skipRejected, Consumer<String> notices) {
    this.options = options;
    this.skipRejected = skipRejected;
    this.notices = notices;
  }

  /** Returns a source of the stream's records. The rest of the stream is read lazily, as records are requested. */
  RecordSource open(InputStream in) throws IOException, InterruptedException, BadLine {
    InputHead start = InputHead.read(in);
    if (options.anyBytes())
      return source(start.andRest(in), TextDecoder.PLAIN, textOr(options.format()), start.bytes(),
          options.lineEnds() == LineEnds.ANY, notices);
    try {
      TextDecoder decoder = TextDecoder.of(start.bytes(), options.encoding());
      byte[] head = text(decoder, start);
      // If nothing names the charset, an invalid line means that the input is in another one, so no line is skipped.
      if (!skipRejected || (decoder.isPlain() && options.encoding() == null))
        decoder.requireValid(start.whole() ? head : wholeLines(head), 1);
      InputFormat format = options.format() == InputFormat.AUTO ? recognised(head, start.whole()) : options.format();
      boolean carriageReturnEnds = format != InputFormat.TEXT || carriageReturnEnds(head);
      validateHead(head, start.whole(), decoder, format, carriageReturnEnds);
      return source(decoder.utf8(start.andRest(in)), decoder, format, head, carriageReturnEnds, notices);
    } catch (UnreadableText e) {
      throw new BadLine(e.line(), e.reason(), NAME_THE_CHARSET);
    }
  }

  private static InputFormat textOr(InputFormat format) {
    return format == InputFormat.AUTO ? InputFormat.TEXT : format;
  }

  /** Decodes the start of the input to UTF-8. If more input follows, an incomplete last line is dropped. */
  private static byte[] text(TextDecoder decoder, InputHead start) throws IOException {
    byte[] all = decoder.utf8(new ByteArrayInputStream(start.bytes())).readAllBytes();
    byte[] lines = start.whole() ? all : wholeLines(all);
    return lines.length == 0 ? all : lines;
  }

  private static byte[] wholeLines(byte[] text) {
    int end = text.length;
    while (end > 0 && text[end - 1] != '\n' && text[end - 1] != '\r') {
      end--;
    }
    return Arrays.copyOf(text, end);
  }

  private InputFormat recognised(byte[] head, boolean whole) throws IOException, BadLine {
    if (!options.keySeparator().isEmpty())
      return InputFormat.TEXT;
    if (!options.keyField().isEmpty())
      return InputFormat.JSON;
    FormatDetector recognition = new FormatDetector(head, whole);
    InputFormat format = recognition.format();
    if (format == InputFormat.RECORD && recognition.isDecoded()) {
      notices.accept("the input is the decoded output of `ottla consume`: a typed topic encodes its JSON again, and "
          + "another topic stores the JSON; `ottla consume --raw` preserves the bytes");
    } else if (format == InputFormat.RECORD) {
      notices.accept(
          "the input is the output of `ottla consume`: keys, values, headers and timestamps are preserved");
    } else if (format == InputFormat.JSON && recognition.isOnlyAnArrayOfObjects()) {
      notices.accept("the input is one JSON array and becomes one record; use --input array for one record per "
          + "element");
    } else if (format == InputFormat.TEXT) {
      CsvStart.warn(head, whole, notices);
    }
    return format;
  }

  private boolean carriageReturnEnds(byte[] head) throws BadLine {
    if (options.lineEnds() != LineEnds.AUTO)
      return options.lineEnds() == LineEnds.ANY;
    int single = -1;
    boolean lineFeeds = false;
    for (int i = 0; i < head.length; i++) {
      lineFeeds |= head[i] == '\n';
      if (single < 0 && head[i] == '\r' && i + 1 < head.length && head[i + 1] != '\n')
        single = i;
    }
    if (single >= 0 && lineFeeds)
      throw new BadLine(FormatDetector.lineNumber(head, single),
          "it has a carriage return without a line feed, but other lines end with line feeds",
          "use --line-ends any to treat it as a line ending, or --line-ends lf to keep it in the text");
    return single >= 0;
  }

  /**
   * Validates {@code head}, the first bytes of the input, by parsing it without sending anything. An error that may be
   * caused by cutting the input there is ignored; if it is genuine, it recurs when the whole input is read.
   */
  private void validateHead(byte[] head, boolean whole, TextDecoder decoder, InputFormat format,
      boolean carriageReturnEnds) throws IOException, BadLine {
    Attempt attempt = new Attempt(head);
    RecordSource source = source(attempt, decoder, format, head, carriageReturnEnds, _ -> {});
    while (true) {
      try {
        if (source.next() == null)
          return;
      } catch (BadLine e) {
        if (attempt.ended && !whole)
          return;
        if (!skipRejected || e.isFatal())
          throw e;
      }
    }
  }

  private static final class Attempt extends ByteArrayInputStream {
    private boolean ended;

    Attempt(byte[] head) {
      super(head);
    }

    @Override
    public synchronized int read(byte[] target, int offset, int length) {
      int count = super.read(target, offset, length);
      ended |= count < 0;
      return count;
    }
  }

  private RecordSource source(InputStream text, TextDecoder decoder, InputFormat format, byte[] head,
      boolean carriageReturnEnds, Consumer<String> sourceNotices) {
    if (format == InputFormat.CSV)
      return new CsvRecords(CsvStart.of(head).rows(text, decoder), options.keyField(), options.csv(),
          options.keys(KeyBytes.JSON), sourceNotices);
    LineSource lines = new LineSource(new Lines(text, carriageReturnEnds), options.anyBytes() ? null : decoder);
    return switch (format) {
      case JSON -> new JsonValues(lines, options.keyField(), options.keys(KeyBytes.JSON));
      case ARRAY -> new JsonElements(lines, options.keyField(), options.keys(KeyBytes.JSON));
      case RECORD -> new RecordLines(lines, options);
      default -> new TextLines(lines, options.keySeparator(), options.keys(KeyBytes.TEXT), sourceNotices);
    };
  }

  /**
   * Reads the lines that {@code consume} prints, so that records are copied between topics unchanged. The offset of a
   * line is ignored, and so is its partition unless the user asks to keep partitions.
   */
  static final class RecordLines implements RecordSource {
    private final LineSource lines;
    private final InputOptions options;

    RecordLines(LineSource lines, InputOptions options) {
      this.lines = lines;
      this.options = options;
    }

    @Override
    public @Nullable InputRecord next() throws IOException, BadLine {
      byte[] text = lines.next();
      while (text != null && LineSource.isBlank(text)) {
        text = lines.next();
      }
      return text == null ? null
          : new RecordLineParser(lines.number(), text, options.keepPartitions(), options.fromBackup())
              .parse(options.keys(KeyBytes.JSON));
    }
  }
}
