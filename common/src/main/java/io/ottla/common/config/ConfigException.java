package io.ottla.common.config;

/** Thrown when invalid settings prevent a node from starting. The message names the setting and the remedy. */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ConfigException(String message) {
    super(message);
  }
}
