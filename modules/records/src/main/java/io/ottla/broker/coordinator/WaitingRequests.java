package io.ottla.broker.coordinator;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a key or a time. They are woken in the order in which they began to wait. Not thread-safe.
 *
 * @param <R> the type of a request
 */
final class WaitingRequests<R> {
  private record Wait(Set<?> keys, long untilMs) {}

  private final Map<R, Wait> waits = new LinkedHashMap<>();
  private final Map<Object, Set<R>> byKey = new HashMap<>();
  private final SequencedSet<R> woken = new LinkedHashSet<>();

  void add(R request, Set<?> keys, long untilMs) {
    waits.put(request, new Wait(keys, untilMs));
    keys.forEach(key -> byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(request));
  }

  void wake(Object key) {
    List.copyOf(byKey.getOrDefault(key, Set.of())).forEach(this::wakeOne);
  }

  void wakeDue(long nowMs, Predicate<R> isCancelled) {
    waits.entrySet().stream().filter(one -> nowMs >= one.getValue().untilMs() || isCancelled.test(one.getKey()))
        .map(Map.Entry::getKey).toList().forEach(this::wakeOne);
  }

  private void wakeOne(R request) {
    for (Object key : Objects.requireNonNull(waits.remove(request)).keys()) {
      byKey.computeIfPresent(key, (_, requests) -> requests.remove(request) && requests.isEmpty() ? null : requests);
    }
    woken.add(request);
  }

  @Nullable
  R takeWoken() {
    return woken.isEmpty() ? null : woken.removeFirst();
  }
}
