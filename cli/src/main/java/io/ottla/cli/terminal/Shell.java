package io.ottla.cli.terminal;

/** Formats the arguments of commands that are printed for a POSIX shell. */
public final class Shell {
  private Shell() {
  }

  /** Returns a text as one argument, with quotes only if it needs them. */
  public static String quoted(String text) {
    return text.matches("[\\w./:=+@,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
