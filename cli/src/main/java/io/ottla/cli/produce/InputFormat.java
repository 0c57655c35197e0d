package io.ottla.cli.produce;

/** The format of the input of {@code produce}. */
public enum InputFormat {
  /** Detects the format from the start of the input: {@code consume} output, JSON objects or arrays, or else text. */
  AUTO,
  /** Each line is one record value. */
  TEXT,
  /** A sequence of JSON values, each on one line or spanning several lines. */
  JSON,
  /** One JSON array, in which each element is one record value. */
  ARRAY,
  /** CSV with a header. Each row becomes a JSON object. */
  CSV,
  /** Records in the output format of {@code consume}. */
  RECORD
}
