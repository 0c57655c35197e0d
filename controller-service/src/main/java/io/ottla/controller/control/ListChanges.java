package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.ListOperation;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Evaluates the changes that append to or subtract from a list. The controller evaluates them, and not the broker, so
 * that they cannot overwrite a concurrent change.
 */
final class ListChanges {
  private ListChanges() {
  }

  /**
   * Returns the equivalent change that replaces the setting's value.
   *
   * @param key the setting's definition, or empty if it has none
   * @param current returns the setting's effective value
   */
  static Change resolve(Change change, Optional<ConfigKey> key, Function<ConfigKey, String> current) {
    String operand = change.value();
    if (change.operation() == null || operand == null) {
      return change;
    }
    ConfigKey list = key.filter(known -> known.type() == ConfigKey.Type.LIST)
        .orElseThrow(() -> new OttlaException(ErrorCode.INVALID_CONFIG, "Cannot " + change.operation()
            + ": configuration " + change.name() + " is unknown or is not a list."));
    Set<String> items = items(current.apply(list));
    if (change.operation() == ListOperation.APPEND) {
      items.addAll(items(operand));
    } else {
      items.removeAll(items(operand));
    }
    return new Change(change.name(), String.join(",", items));
  }

  private static Set<String> items(String list) {
    return Arrays.stream(list.split(",", -1)).map(String::strip).filter(item -> !item.isEmpty())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
