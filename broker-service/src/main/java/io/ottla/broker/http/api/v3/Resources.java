package io.ottla.broker.http.api.v3;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;

/**
 * Builds the URLs and resource names in one v3 response. Paths are relative to the cluster's URL.
 *
 * @param root the absolute URL of {@code /v3/clusters}
 * @param confluent whether the listener is explicitly configured to imitate Confluent's REST Proxy
 */
public record Resources(String root, String clusterId, boolean confluent) {

  /** @param related the absolute URL of a related resource */
  public record Link(String related) {}

  /** Identifies a REST resource by its absolute URL and by a name that is the same on every broker. */
  public record Metadata(String self, String resourceName) {}

  public String url(String path) {
    return root + "/" + clusterId + path;
  }

  public Link link(String path) {
    return new Link(url(path));
  }

  public Metadata metadata(String path, String nameSuffix) {
    return new Metadata(url(path), "crn:///kafka=" + clusterId + nameSuffix);
  }

  /** Returns a collection that converts each element when it is serialized, so a long response needs little memory. */
  public <S, T> Collection<T> list(String kind, String path, List<S> source, Function<S, T> convert) {
    return Collection.of(kind, url(path), lazily(source, convert));
  }

  /** Returns a view that converts an element each time it is read. */
  public static <S, T> List<T> lazily(List<S> source, Function<S, T> convert) {
    return new AbstractList<>() {
      @Override
      public T get(int index) {
        return convert.apply(source.get(index));
      }

      @Override
      public int size() {
        return source.size();
      }
    };
  }

  public static String partitionPath(String topic, int partition) {
    return "/topics/" + topic + "/partitions/" + partition;
  }

  public static String partitionName(String topic, int partition) {
    return "/topic=" + topic + "/partition=" + partition;
  }
}
