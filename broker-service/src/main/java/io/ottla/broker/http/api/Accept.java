package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;

/**
 * Content negotiation for the {@code Accept} header. Unlike Spring, this class treats {@code application/json} and
 * {@link MediaTypes#V2} as wildcards, which select the endpoint's default type, and it ignores invalid entries.
 */
public final class Accept {
  private static final List<String> GENERIC = List.of("*/*", "application/*", MediaTypes.JSON, MediaTypes.V2);

  private static final String PROXY_PREFIX = "application/vnd.kafka.";

  /** The record formats in order of preference, used if the {@code Accept} header excludes the endpoint's default. */
  private static final List<EmbeddedFormat> ALL = List.of(EmbeddedFormat.AUTO, EmbeddedFormat.JSON,
      EmbeddedFormat.TEXT, EmbeddedFormat.BINARY);

  /** The default header of Java's HttpURLConnection, whose users expect JSON. */
  private static final String JAVA_DEFAULT = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2";

  /** Spring's own limit. Further entries are ignored, because each invalid entry costs an exception. */
  private static final int MAX_RANGES = 50;
  /** An entry of the header, which ends at a comma that is not in a quoted parameter. */
  private static final Pattern ENTRY = Pattern.compile("(?:[^,\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\"?)++");

  private Accept() {
  }

  /** One media range of the {@code Accept} header, with its weight from 0 (not acceptable) to 1. */
  private record Range(String type, double quality) {
    boolean isGeneric() {
      return GENERIC.contains(type);
    }
  }

  /** Rejects a request whose {@code Accept} header excludes the JSON media type that the endpoint returns. */
  public static void requireJson(HttpServletRequest request) {
    String header = header(request);
    if (header == null || GENERIC.contains(header)) {
      return;
    }
    String defaultType = MediaTypes.defaultFor(request.getRequestURI());
    if (quality(defaultType, ranges(header)) == 0) {
      throw ErrorCode.NOT_ACCEPTABLE.exception("This endpoint returns " + defaultType
          + ", which the Accept header does not allow.");
    }
  }

  /** Returns the type of the schema registry that the client prefers. A named type wins over an equal wildcard. */
  public static String registry(HttpServletRequest request) {
    String header = header(request);
    if (header == null) {
      return MediaTypes.REGISTRY;
    }
    List<Range> ranges = ranges(header);
    double wildcard = 0;
    for (Range range : ranges) {
      boolean any = range.isGeneric() || range.type().equals("application/octet-stream");
      wildcard = any ? Math.max(wildcard, range.quality()) : wildcard;
    }
    String best = null;
    double highest = 0;
    for (String type : List.of(MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON)) {
      double named = ranges.stream().anyMatch(range -> range.type().equals(type)) ? quality(type, ranges) : 0;
      if (named > highest && named >= wildcard) {
        best = type;
        highest = named;
      }
    }
    if (best == null && wildcard == 0) {
      throw ErrorCode.NOT_ACCEPTABLE.exception("This endpoint returns " + MediaTypes.REGISTRY
          + ", which the Accept header does not allow.");
    }
    return best == null ? MediaTypes.REGISTRY : best;
  }

  /** Returns whether the {@code Accept} header names a media type that only the schema registry has. */
  public static boolean namesRegistry(HttpServletRequest request) {
    String header = header(request);
    return header != null && ranges(header).stream().anyMatch(range -> range.quality() > 0
        && (range.type().equals(MediaTypes.REGISTRY) || range.type().equals(MediaTypes.REGISTRY_UNVERSIONED)));
  }

  /**
   * Returns whether the {@code Accept} or the {@code Content-Type} header names a media type of the REST proxies. A
   * client that also accepts the auto format by name, as generated clients do, is not a client of those proxies.
   */
  public static boolean namesProxyType(HttpServletRequest request) {
    String named = (header(request) + "," + request.getContentType()).toLowerCase(Locale.ROOT);
    return named.contains(PROXY_PREFIX) && !named.contains(EmbeddedFormat.AUTO.mediaType());
  }

  /**
   * Returns the record format that the client prefers, or {@code natural} if the client has no preference.
   *
   * @throws OttlaException NOT_ACCEPTABLE if the client accepts no format
   */
  public static EmbeddedFormat embedded(HttpServletRequest request, EmbeddedFormat natural) {
    String header = header(request);
    if (header == null) {
      return natural;
    }
    List<Range> ranges = ranges(header);
    Set<EmbeddedFormat> candidates = new LinkedHashSet<>();
    ranges.stream().map(range -> EmbeddedFormat.named(range.type())).filter(Objects::nonNull).forEach(candidates::add);
    candidates.add(natural);
    candidates.addAll(ALL);
    EmbeddedFormat best = natural;
    double highest = 0;
    for (EmbeddedFormat candidate : candidates) {
      double quality = quality(candidate.mediaType(), ranges);
      if (quality > highest) {
        best = candidate;
        highest = quality;
      }
    }
    if (highest == 0) {
      throw ErrorCode.NOT_ACCEPTABLE.exception("Records can be read as " + ALL.stream().map(EmbeddedFormat::mediaType)
          .collect(Collectors.joining(", ")) + ", none of which the Accept header allows.");
    }
    return best;
  }

  /**
   * Returns whether the {@code Accept} header names binary record batches and gives no JSON format a higher weight. A
   * wildcard counts as JSON.
   */
  public static boolean prefersBatches(HttpServletRequest request) {
    String header = header(request);
    if (header == null || !header.toLowerCase(Locale.ROOT).contains(MediaTypes.BATCHES)) {
      return false;
    }
    double batches = 0;
    double best = 0;
    for (Range range : ranges(header)) {
      batches = range.type().equals(MediaTypes.BATCHES) ? range.quality() : batches;
      best = range.isGeneric() || EmbeddedFormat.named(range.type()) != null ? Math.max(best, range.quality()) : best;
    }
    return batches > 0 && batches >= best;
  }

  /**
   * Returns the type of live tail that the {@code Accept} header prefers to every type of an ordinary read, or null.
   *
   * @param hasBatches whether the endpoint can also return binary record batches
   */
  public static @Nullable TailType preferredTail(HttpServletRequest request, boolean hasBatches) {
    String header = header(request);
    String lower = header == null ? "" : header.toLowerCase(Locale.ROOT);
    if (!lower.contains(TailType.SSE) && !lower.contains("ndjson")) {
      return null;
    }
    List<Range> ranges = ranges(lower);
    double ordinary = 0;
    for (Range range : ranges) {
      boolean served = range.isGeneric() || EmbeddedFormat.named(range.type()) != null
          || (hasBatches && range.type().equals(MediaTypes.BATCHES));
      ordinary = served ? Math.max(ordinary, range.quality()) : ordinary;
    }
    return tailAbove(ordinary, ranges);
  }

  /** Returns the type of live tail that the {@code Accept} header names with the highest weight, or null. */
  public static @Nullable TailType namedTail(HttpServletRequest request) {
    String header = header(request);
    return header == null ? null : tailAbove(0, ranges(header));
  }

  private static @Nullable TailType tailAbove(double weight, List<Range> ranges) {
    TailType best = null;
    double highest = weight;
    for (Range range : ranges) {
      for (TailType type : TailType.values()) {
        // A generated Java client names all types of an operation with equal weights, but can read only the text.
        boolean winsTie = type == TailType.NDJSON_AS_TEXT && highest > 0 && range.quality() >= highest;
        if (range.type().equals(type.mediaType()) && (range.quality() > highest || winsTie)) {
          best = type;
          highest = range.quality();
        }
      }
    }
    return best;
  }

  /** Returns whether the client gives HTML a higher weight than JSON, as a browser does that opens an address. */
  public static boolean prefersPage(HttpServletRequest request) {
    String header = header(request);
    if (header == null || header.equals(JAVA_DEFAULT)) {
      return false;
    }
    List<Range> ranges = ranges(header);
    double json = quality(MediaTypes.V2, ranges);
    return ranges.stream().anyMatch(range -> range.type().equals("text/html") && range.quality() > json);
  }

  /** Returns whether the client accepts this format, by name or through a wildcard. */
  public static boolean allows(HttpServletRequest request, EmbeddedFormat format) {
    String header = header(request);
    return header == null || quality(format.mediaType(), ranges(header)) > 0;
  }

  /** Returns the {@code q} weight of a media type. An exact match takes precedence over wildcards. */
  private static double quality(String type, List<Range> ranges) {
    double generic = 0;
    for (Range range : ranges) {
      if (range.type().equals(type)) {
        return range.quality();
      }
      generic = range.isGeneric() ? Math.max(generic, range.quality()) : generic;
    }
    return generic;
  }

  /** Returns the values of all {@code Accept} headers joined with commas, or null if there are none. */
  private static @Nullable String header(HttpServletRequest request) {
    List<String> values = Collections.list(request.getHeaders("Accept"));
    String joined = values.size() == 1 ? values.getFirst() : String.join(",", values);
    return joined.isBlank() ? null : joined;
  }

  /** Parses the header into media ranges, in the order in which the client sent them. */
  private static List<Range> ranges(String header) {
    return ENTRY.matcher(header.toLowerCase(Locale.ROOT)).results().limit(MAX_RANGES).map(MatchResult::group)
        .map(Accept::range).filter(Objects::nonNull).toList();
  }

  /** Returns null for an invalid entry. Omits the parameters, except for the one that marks text as NDJSON. */
  private static @Nullable Range range(String entry) {
    try {
      MediaType parsed = MediaType.parseMediaType(entry.strip());
      String type = parsed.getType() + "/" + parsed.getSubtype();
      boolean isLines = type.equals(MediaType.TEXT_PLAIN_VALUE) && "ndjson".equals(parsed.getParameter("format"));
      return new Range(isLines ? TailType.TEXT_LINES : type, parsed.getQualityValue());
    } catch (InvalidMediaTypeException e) {
      return null;
    }
  }
}
