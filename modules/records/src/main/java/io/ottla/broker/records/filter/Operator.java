package io.ottla.broker.records.filter;

/** The operators of the filter language. A symbol is listed before any shorter symbol with which it starts. */
enum Operator {
  NOT_EQUAL("!="),
  AT_MOST("<="),
  AT_LEAST(">="),
  EQUAL("="),
  LESS("<"),
  GREATER(">"),
  CONTAINS("~");

  final String symbol;

  Operator(String symbol) {
    this.symbol = symbol;
  }
}
