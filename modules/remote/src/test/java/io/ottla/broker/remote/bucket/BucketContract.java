package io.ottla.broker.remote.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.remote.bucket.Bucket.Entry;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The behavior that the fake and the S3 adapter share. */
public abstract class BucketContract {
  private static final int SEVERAL_PARTS = (16 << 20) + 17;

  /** Returns the bucket of the current test, which starts empty and has a wall clock. */
  protected abstract Bucket bucket();

  /** Asserts that a request fails for the reason, and returns the message. */
  public static String failure(Reason reason, ThrowingCallable request) {
    BucketException failure = catchThrowableOfType(BucketException.class, request);
    assertThat(failure).as("the request's failure").isNotNull();
    assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
    return failure.getMessage();
  }

  private void put(String key, String text) {
    bucket().put(key, Content.of(text.getBytes(UTF_8)));
  }

  private String get(String key, long position, long length) throws IOException {
    try (InputStream in = bucket().get(key, position, length)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void aRangeEndsWithItsLengthOrWithTheObject() throws IOException {
    put("a/b", "0123456789");

    assertThat(get("a/b", 0, Bucket.TO_END)).isEqualTo("0123456789");
    assertThat(get("a/b", 7, Bucket.TO_END)).isEqualTo("789");
    assertThat(get("a/b", 0, 1)).isEqualTo("0");
    assertThat(get("a/b", 2, 3)).isEqualTo("234");
    assertThat(get("a/b", 9, 100)).isEqualTo("9");
  }

  @Test
  void anObjectOfAnUnexpectedSizeIsCorrupt() {
    put("a", "0123456789");

    failure(Reason.CORRUPT, () -> get("a", 10, 1));
    failure(Reason.CORRUPT, () -> bucket().read("a", 8, 3));
    failure(Reason.CORRUPT, () -> bucket().read("a", 9));
    assertThat(bucket().read("a", 10)).hasSize(10);
  }

  @Test
  void anObjectMayBeEmpty() {
    put("empty", "");

    assertThat(bucket().read("empty", 10)).isEmpty();
  }

  @Test
  void aDeletedObjectIsMissingAndCanBeDeletedAgain() {
    put("d/a", "1");
    bucket().delete("d/a");
    bucket().delete("d/a");

    assertThat(failure(Reason.MISSING, () -> bucket().read("d/a", 10))).contains("d/a");
    assertThat(bucket().entries("d/", false)).isEmpty();
  }

  @Test
  void aLargeObjectIsStoredUnchanged() {
    byte[] bytes = new byte[SEVERAL_PARTS];
    new Random(1).nextBytes(bytes);
    bucket().put("large", Content.of(bytes));

    assertThat(Arrays.mismatch(bucket().read("large", SEVERAL_PARTS), bytes)).isEqualTo(-1);
    int position = (8 << 20) - 5;
    assertThat(bucket().read("large", position, 10)).isEqualTo(Arrays.copyOfRange(bytes, position, position + 10));
  }

  @Test
  void contentOfAnotherLengthThanDeclaredIsNotStored() {
    for (int declared : List.of(10, SEVERAL_PARTS)) {
      for (int actual : List.of(declared - 1, declared + 1)) {
        Content content = Content.of(declared, () -> new ByteArrayInputStream(new byte[actual]));
        assertThatThrownBy(() -> bucket().put("wrong", content)).isInstanceOf(UncheckedIOException.class);
      }
    }
    assertThat(bucket().entries("", false)).isEmpty();
  }

  @Test
  void aListingHasTheKeysBelowItsPrefixWithSizesAndTimes() {
    long startMs = System.currentTimeMillis();
    List.of("t/1/b", "t/1/a", "t/10/a", "t/1/copy/a", "t/m", "u").forEach(key -> put(key, key));

    assertThat(bucket().entries("t/1/", false)).allSatisfy(entry -> {
      assertThat(entry.size()).isEqualTo(entry.key().length());
      assertThat(entry.modifiedMs()).isBetween(startMs - 1_000, System.currentTimeMillis());
    }).extracting(Entry::key).containsExactly("t/1/a", "t/1/b", "t/1/copy/a");
    assertThat(bucket().entries("t/", true)).extracting(Entry::key).containsExactly("t/1/", "t/10/", "t/m");
    assertThat(bucket().entries("", true)).extracting(Entry::key).containsExactly("t/", "u");
    assertThat(bucket().entries("t/1/c", false)).extracting(Entry::key).containsExactly("t/1/copy/a");
    assertThat(bucket().entries("none/", true)).isEmpty();
  }

  @Test
  void aListingContinuesAfterAPageWhoseObjectsWereDeleted() {
    List<String> keys = IntStream.range(0, 1_003).mapToObj("many/%04d"::formatted).toList();
    keys.parallelStream().forEach(key -> put(key, ""));

    assertThat(bucket().entries("many/", false)).extracting(Entry::key).isEqualTo(keys);
    Bucket.Listing first = bucket().list("many/", false, null);
    bucket().delete(first.entries().getLast().key());
    assertThat(bucket().list("many/", false, first.next()).entries()).extracting(Entry::key)
        .isEqualTo(keys.subList(1_000, 1_003));
  }
}
