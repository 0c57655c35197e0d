package io.ottla.cli.terminal;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The standard streams of the process, and whether they are terminals. Standard output carries only data; all messages
 * for the user go to standard error. Colours and redrawn lines are used only on terminals.
 */
public final class Console {
  private static final int REMEMBERED_WARNINGS = 1_000;

  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private final Terminals terminals;
  private final boolean colour;
  /** Whether the streams are the real standard streams of this process. */
  private final boolean isProcess;
  /** The most recent warnings, the oldest first. */
  private final SequencedSet<String> warnings = new LinkedHashSet<>();
  private @Nullable ReaderWatch watch;

  /** Indicates which of the three standard streams are terminals. */
  public record Terminals(boolean in, boolean out, boolean err) {
    public static final Terminals NONE = new Terminals(false, false, false);

    /** Parses the launcher script's list of the file descriptors that are terminals, such as {@code "012"}. */
    public static Terminals parse(String descriptors) {
      return new Terminals(descriptors.contains("0"), descriptors.contains("1"), descriptors.contains("2"));
    }
  }

  public Console(InputStream in, PrintStream out, PrintStream err, Terminals terminals, boolean colour) {
    this(in, out, err, terminals, colour, false);
  }

  private Console(InputStream in, PrintStream out, PrintStream err, Terminals terminals, boolean colour,
      boolean isProcess) {
    this.in = in;
    this.out = out;
    this.err = err;
    this.terminals = terminals;
    this.colour = colour;
    this.isProcess = isProcess;
  }

  /** Returns a console for this process's real streams. Output is buffered, so call {@link #flush()} before exiting. */
  public static Console system(Map<String, String> environment, String terminalDescriptors) {
    Terminals terminals = Terminals.parse(terminalDescriptors);
    boolean colour = terminals.err() && !environment.containsKey("NO_COLOR")
        && !"dumb".equals(environment.get("TERM"));
    return new Console(new FileInputStream(FileDescriptor.in), stream(FileDescriptor.out, 1 << 16),
        stream(FileDescriptor.err, 1 << 10), terminals, colour, true);
  }

  private static PrintStream stream(FileDescriptor descriptor, int bufferBytes) {
    return new PrintStream(new BufferedOutputStream(new FileOutputStream(descriptor), bufferBytes), false,
        StandardCharsets.UTF_8);
  }

  public InputStream in() {
    return in;
  }

  public PrintStream out() {
    return out;
  }

  public PrintStream err() {
    return err;
  }

  public Terminals terminals() {
    return terminals;
  }

  /** Prints a line of data to standard output. */
  public void print(String line) {
    out.print(line);
    out.print('\n');
  }

  /** Returns the first text if both outputs are terminals. Scripts may compare the second one, so it stays. */
  public String wording(String forTerminals, String forScripts) {
    return terminals.out() && terminals.err() ? forTerminals : forScripts;
  }

  /** Returns a number with its {@link #noun}. */
  public String count(long number, String singular) {
    return number + " " + noun(number, singular);
  }

  /** Returns the form of a noun for a number. Scripts always get the plural. */
  public String noun(long number, String singular) {
    return wording(number == 1 ? singular : singular + "s", singular + "s");
  }

  /** Prints a message for the user to standard error. */
  public void printErr(String line) {
    out.flush();
    err.print(line);
    err.print('\n');
    err.flush();
  }

  /** Prints a warning to standard error, unless it was printed before. Thread-safe. */
  public void warnOnce(String text) {
    synchronized (warnings) {
      if (!warnings.add(text))
        return;
      if (warnings.size() > REMEMBERED_WARNINGS)
        warnings.removeFirst();
    }
    printErr("warning: " + text);
  }

  /** Returns the text wrapped in the colour's ANSI escape codes, or unchanged if colour is disabled. */
  public String coloured(Colour tone, String text) {
    return colour ? "\u001b[" + tone.sgr + "m" + text + "\u001b[0m" : text;
  }

  public boolean colour() {
    return colour;
  }

  /** Flushes standard output and returns whether its reader has closed it, as {@code head} does. */
  public boolean outputClosed() {
    return out.checkError();
  }

  /**
   * Returns whether the reader of standard output has closed it. Unlike {@link #outputClosed()}, this also works while
   * nothing is being written. The first call takes a few milliseconds. Only one thread may call this method.
   */
  public boolean readerGone() {
    if (!isProcess || terminals.out())
      return false;
    ReaderWatch current = watch;
    if (current == null) {
      current = new ReaderWatch();
      watch = current;
    }
    return current.isReaderGone();
  }

  public void flush() {
    out.flush();
    err.flush();
  }

  /** The text styles in use, named by their meaning. */
  public enum Colour {
    GOOD("32"),
    BAD("31"),
    WARN("33"),
    STRONG("1"),
    FAINT("2");

    private final String sgr;

    Colour(String sgr) {
      this.sgr = sgr;
    }
  }
}
