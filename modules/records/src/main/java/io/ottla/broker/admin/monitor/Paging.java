package io.ottla.broker.admin.monitor;

import java.util.List;

/**
 * Selects one page of a list.
 *
 * @param number the page's number, from 1
 */
public record Paging(int number, int size) {
  boolean includes(int position) {
    return position / size == number - 1;
  }

  <T> List<T> of(List<T> all) {
    return all.stream().skip((long) (number - 1) * size).limit(size).toList();
  }
}
