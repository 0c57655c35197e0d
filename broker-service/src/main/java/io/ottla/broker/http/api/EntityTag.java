package io.ottla.broker.http.api;

import io.ottla.broker.records.produce.ProduceGuard;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The HTTP entity tag of a partition's end: {@code "<topic id>-<partition>-<end offset>"}. */
public final class EntityTag {
  public static final String HEADER = "ETag";
  private static final Pattern FORM =
      Pattern.compile("\"(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})-([0-9]{1,9})-([0-9]{1,18})\"");

  private EntityTag() {
  }

  public static String of(UUID topicId, int partition, long endOffset) {
    return "\"" + topicId + "-" + partition + "-" + endOffset + "\"";
  }

  /** Returns the condition that a partition still has this tag, or null if the text is not such a tag. */
  static ProduceGuard.@Nullable Condition condition(String tag) {
    Matcher parts = FORM.matcher(tag);
    return parts.matches()
        ? new ProduceGuard.Condition(Long.parseLong(parts.group(3)), UUID.fromString(parts.group(1)),
            Integer.parseInt(parts.group(2)))
        : null;
  }
}
