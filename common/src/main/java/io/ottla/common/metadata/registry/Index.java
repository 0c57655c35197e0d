package io.ottla.common.metadata.registry;

import static java.util.Objects.requireNonNullElse;

import java.util.Comparator;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** A persistent sorted multimap. */
final class Index<K, V> {
  private final TreePMap<K, TreePSet<V>> entries;
  private final TreePSet<V> none;

  private Index(TreePMap<K, TreePSet<V>> entries, TreePSet<V> none) {
    this.entries = entries;
    this.none = none;
  }

  static <K, V> Index<K, V> empty(Comparator<? super K> keys, Comparator<? super V> values) {
    return new Index<>(TreePMap.empty(keys), TreePSet.empty(values));
  }

  TreePSet<V> get(K key) {
    return requireNonNullElse(entries.get(key), none);
  }

  /** Adds a value, and replaces any value that has the same position in the order. */
  Index<K, V> plus(K key, V value) {
    return new Index<>(entries.plus(key, get(key).minus(value).plus(value)), none);
  }

  Index<K, V> minus(K key, V value) {
    TreePSet<V> rest = get(key).minus(value);
    return new Index<>(rest.isEmpty() ? entries.minus(key) : entries.plus(key, rest), none);
  }
}
