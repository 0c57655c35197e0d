package io.ottla.common.config;

import java.util.List;

/** Thrown when invalid settings prevent a node from starting. The message names the setting and the remedy. */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ConfigException(String message) {
    super(message);
  }

  /** Throws unless the list is empty. The message has one line for each problem. */
  public static void throwIfAny(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new ConfigException(String.join("\n", problems));
    }
  }
}
