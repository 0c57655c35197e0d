package io.ottla.broker.http.api.v3;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;

/**
 * A lazy view that converts each element when it is read. A long response then holds one resource with its links at a
 * time, not all of them.
 */
final class MappedList<S, T> extends AbstractList<T> implements RandomAccess {
  private final List<S> source;
  private final Function<S, T> convert;

  MappedList(List<S> source, Function<S, T> convert) {
    this.source = source;
    this.convert = convert;
  }

  @Override
  public T get(int index) {
    return convert.apply(source.get(index));
  }

  @Override
  public int size() {
    return source.size();
  }
}
