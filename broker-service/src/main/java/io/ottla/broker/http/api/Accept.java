package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a client is willing to read. The generic types are always acceptable and get an endpoint's natural type; naming
 * only types an endpoint cannot give is refused with 406.
 */
public final class Accept {
  private static final List<String> GENERIC = List.of("*/*", "application/*", MediaTypes.JSON, MediaTypes.V2);

  /** In the order in which they are offered to a client that excludes the natural one. */
  private static final List<EmbeddedFormat> ALL = List.of(EmbeddedFormat.AUTO, EmbeddedFormat.JSON,
      EmbeddedFormat.TEXT, EmbeddedFormat.BINARY);

  private Accept() {
  }

  /** @param quality from 0, never, to 1 */
  private record Range(String type, float quality) {
    boolean isGeneric() {
      return GENERIC.contains(type);
    }
  }

  /**
   * Refuses a client that cannot read the one type an endpoint gives.
   *
   * @throws OttlaException 406
   */
  public static void requireJson(HttpServletRequest request) {
    String header = header(request);
    if (header == null || GENERIC.contains(header)) {
      return;
    }
    String natural = MediaTypes.natural(request.getRequestURI());
    if (quality(natural, ranges(header)) == 0) {
      throw ErrorCode.NOT_ACCEPTABLE.exception("This path answers with " + natural
          + ", which the Accept header does not allow.");
    }
  }

  /**
   * The format for the records of an answer: the one the client prefers, {@code natural} when it leaves the choice.
   *
   * @throws OttlaException 406 when it allows none of them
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
    float highest = 0;
    for (EmbeddedFormat candidate : candidates) {
      float quality = quality(candidate.mediaType(), ranges);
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

  /** Whether the client names record batches, and prefers nothing else. One that leaves the choice gets JSON. */
  public static boolean prefersBatches(HttpServletRequest request) {
    String header = header(request);
    if (header == null || !header.toLowerCase(Locale.ROOT).contains(MediaTypes.BATCHES)) {
      return false;
    }
    float batches = 0;
    float best = 0;
    for (Range range : ranges(header)) {
      batches = range.type().equals(MediaTypes.BATCHES) ? range.quality() : batches;
      best = range.isGeneric() || EmbeddedFormat.named(range.type()) != null ? Math.max(best, range.quality()) : best;
    }
    return batches > 0 && batches >= best;
  }

  /** Whether the client takes records in this format; one that leaves the choice does. */
  public static boolean allows(HttpServletRequest request, EmbeddedFormat format) {
    String header = header(request);
    return header == null || quality(format.mediaType(), ranges(header)) > 0;
  }

  /** What the client thinks of a type: the range that names it counts more than those that leave the choice. */
  private static float quality(String type, List<Range> ranges) {
    float generic = 0;
    for (Range range : ranges) {
      if (range.type().equals(type)) {
        return range.quality();
      }
      generic = range.isGeneric() ? Math.max(generic, range.quality()) : generic;
    }
    return generic;
  }

  /** All Accept headers as one, or null. */
  private static @Nullable String header(HttpServletRequest request) {
    List<String> values = Collections.list(request.getHeaders("Accept"));
    String joined = values.size() == 1 ? values.getFirst() : String.join(",", values);
    return joined.isBlank() ? null : joined;
  }

  /** The entries in the client's order, those it does not want with quality 0. */
  private static List<Range> ranges(String header) {
    List<Range> ranges = new ArrayList<>();
    for (String entry : header.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] parts = entry.split(";", -1);
      ranges.add(new Range(parts[0].strip(), quality(parts)));
    }
    return ranges;
  }

  private static float quality(String[] parts) {
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].strip();
      if (parameter.startsWith("q=")) {
        return parseQuality(parameter.substring(2).strip());
      }
    }
    return 1;
  }

  /** RFC 9110 12.4.2, and {@code .2}, as Java's own client writes it; what is not a weight weighs nothing. */
  private static float parseQuality(String text) {
    return text.matches("0(\\.[0-9]{0,3})?|\\.[0-9]{1,3}|1(\\.0{0,3})?") ? Float.parseFloat(text) : 0;
  }
}
