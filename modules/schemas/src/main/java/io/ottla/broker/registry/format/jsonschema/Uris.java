package io.ottla.broker.registry.format.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;

/** Reference resolution as in RFC 3986, on plain strings, because the name of a reference need not be a valid URI. */
final class Uris {
  private Uris() {
  }

  static String withoutFragment(String uri) {
    int hash = uri.indexOf('#');
    return hash < 0 ? uri : uri.substring(0, hash);
  }

  /** Returns the percent-decoded fragment, or an empty string. */
  static String fragment(String uri) {
    int hash = uri.indexOf('#');
    String fragment = hash < 0 ? "" : uri.substring(hash + 1);
    try {
      return URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException e) {
      return fragment; // It has a percent sign that its author did not encode.
    }
  }

  /** Resolves a reference without a fragment. The base may itself be relative or empty. */
  static String resolve(String base, String reference) {
    if (reference.isEmpty()) {
      return base;
    } else if (schemeEnd(reference) > 0) {
      return reference;
    } else if (reference.startsWith("//")) {
      return base.substring(0, schemeEnd(base)) + reference;
    }
    int pathStart = schemeEnd(base);
    boolean hasAuthority = base.startsWith("//", pathStart);
    if (hasAuthority) {
      int slash = base.indexOf('/', pathStart + 2);
      pathStart = slash < 0 ? base.length() : slash;
    }
    String path = hasAuthority && pathStart == base.length() ? "/" : base.substring(pathStart);
    String directory = reference.startsWith("/") ? "" : path.substring(0, path.lastIndexOf('/') + 1);
    return base.substring(0, pathStart) + withoutDotSegments(directory + reference);
  }

  /** Returns the index after the colon of the scheme, or 0. */
  private static int schemeEnd(String uri) {
    int colon = uri.indexOf(':');
    return colon > 0 && uri.lastIndexOf('/', colon) < 0 ? colon + 1 : 0;
  }

  private static String withoutDotSegments(String path) {
    List<String> segments = new ArrayList<>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..") && !segments.isEmpty() && !segments.getLast().equals("..")) {
        if (segments.size() > 1 || !segments.getFirst().isEmpty()) {
          segments.removeLast();
        }
      } else if (!segment.equals(".")) {
        segments.add(segment);
      }
    }
    return String.join("/", segments);
  }
}
