package io.ottla.broker.records.filter;

import io.ottla.formats.text.ByteScan;
import java.util.Arrays;

/** A Knuth-Morris-Pratt search, whose time is linear even for repetitive text. */
final class Substring {
  private final byte[] wanted;
  /** For each prefix of the wanted bytes, the length of its longest proper prefix that is also its suffix. */
  private final int[] borders;

  Substring(Bytes text) {
    wanted = Arrays.copyOfRange(text.array(), text.from(), text.to());
    borders = new int[wanted.length];
    for (int i = 1; i < wanted.length; i++) {
      borders[i] = extend(borders[i - 1], wanted[i]);
    }
  }

  boolean occursIn(Bytes text) {
    byte[] array = text.array();
    int matched = 0;
    for (int at = text.from(); at < text.to() && matched < wanted.length; at++) {
      at = matched == 0 ? ByteScan.indexOf(array, at, text.to(), wanted[0]) : at;
      matched = at < text.to() ? extend(matched, array[at]) : 0;
    }
    return matched == wanted.length;
  }

  private int extend(int matched, byte next) {
    int length = matched;
    while (length > 0 && wanted[length] != next) {
      length = borders[length - 1];
    }
    return wanted[length] == next ? length + 1 : 0;
  }
}
