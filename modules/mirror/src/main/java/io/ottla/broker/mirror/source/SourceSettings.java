package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import java.util.List;
import java.util.Map;

/**
 * The contents of a source's file.
 *
 * @param properties Kafka's client settings, which include credentials
 * @param fileVersions the modification times of the files that it names, so that a renewal changes this value
 */
public record SourceSettings(String name, List<HostAndPort> bootstrap, Map<String, String> properties,
    List<Long> fileVersions) {
  /** Omits the credentials. */
  @Override
  public String toString() {
    return "SourceSettings[" + name + "]";
  }
}
