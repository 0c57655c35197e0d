package io.ottla.cli.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Rejects an empty filter, which an unset shell variable would otherwise turn into a match for every record. */
public final class FilterText implements ITypeConverter<String> {
  public static final String SYNTAX = "in the syntax of the console's filter, such as 'value.amount > 10'";

  @Override
  public String convert(String text) {
    if (text.isBlank())
      throw new TypeConversionException("the filter is empty");
    return text;
  }
}
