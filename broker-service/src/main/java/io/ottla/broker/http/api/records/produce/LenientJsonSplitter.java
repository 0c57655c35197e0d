package io.ottla.broker.http.api.records.produce;

/**
 * Finds the values and array elements of a JSON body that may be malformed. It follows only brackets and strings, and
 * validates nothing. Every byte belongs to a range, except for white space and the punctuation of top-level arrays.
 */
final class LenientJsonSplitter {
  private final byte[] body;
  private final BodySplitter.Sink sink;
  /** The number of the line that contains the index {@link #counted}. */
  private int line = 1;
  private int counted;

  private LenientJsonSplitter(byte[] body, BodySplitter.Sink sink) {
    this.body = body;
    this.sink = sink;
  }

  static void split(byte[] body, BodySplitter.Sink sink) {
    new LenientJsonSplitter(body, sink).values();
  }

  private void values() {
    for (int from = skipBlanks(0), to; from < body.length; from = skipBlanks(to)) {
      to = body[from] == '{' || body[from] == '[' ? endOfValue(from, body.length, false) : from;
      if (body[from] == '[' && endsLine(to)) {
        elements(from + 1, to);
      } else {
        // Anything but an object extends to the end of its line, so that no word of a text line becomes a record.
        to = body[from] == '{' ? to : BodySplitter.indexOf(body, '\n', to);
        emit(from, to);
      }
    }
  }

  private void elements(int first, int end) {
    for (int from = skipBlanks(first), to; from < end; from = skipBlanks(to + 1)) {
      to = endOfValue(from, end, true);
      emit(from, to);
    }
  }

  /**
   * Returns the end of an object or array, or the index of the comma or bracket after an element. A value that is
   * truncated ends before the next line that starts a new object.
   */
  private int endOfValue(int from, int limit, boolean element) {
    int depth = 0;
    boolean inString = false;
    boolean expectsValue = false;
    for (int at = from; at < limit; at++) {
      byte b = body[at];
      if (b == '\n' && at + 1 < limit && body[at + 1] == '{' && (inString || !expectsValue)) {
        return at;
      }
      if (inString) {
        at += b == '\\' && at + 1 < limit && body[at + 1] != '\n' ? 1 : 0;
        inString = b != '"';
      } else if (!BodySplitter.isBlank(b)) {
        inString = b == '"';
        expectsValue = b == ':' || b == ',' || b == '[';
        depth += b == '{' || b == '[' ? 1 : b == '}' || b == ']' ? -1 : 0;
        if (element ? depth < 0 || (depth == 0 && b == ',') : depth == 0) {
          return element ? at : at + 1;
        }
      }
    }
    return limit;
  }

  private boolean endsLine(int from) {
    int next = skipBlanks(from);
    return next == body.length || BodySplitter.indexOf(body, '\n', from) < next;
  }

  private int skipBlanks(int from) {
    return BodySplitter.skipBlanks(body, from, body.length);
  }

  private void emit(int from, int end) {
    for (; counted < from; counted++) {
      line += body[counted] == '\n' ? 1 : 0;
    }
    int to = BodySplitter.trimBlanks(body, from, end);
    if (to > from) {
      sink.accept(from, to, line);
    }
  }
}
