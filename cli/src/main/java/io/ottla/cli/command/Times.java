package io.ottla.cli.command;

import io.ottla.formats.Timestamps;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a time, or a duration before now, to milliseconds since 1970. */
public final class Times implements ITypeConverter<Long> {
  public static final String SYNTAX = "such as 2026-12-31T08:00:00Z, or 15m for 15 minutes ago";

  @Override
  public Long convert(String text) {
    if (text.matches("(\\d+(d|h|ms|m|s))+"))
      return Math.max(0, System.currentTimeMillis() - new Durations().convert(text).toMillis());
    if (text.matches("\\d{10}"))
      throw new TypeConversionException("'" + text + "' looks like seconds since 1970; use milliseconds");
    try {
      return Timestamps.parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage() + "; a duration before now, such as 15m, is also valid");
    }
  }
}
