package io.ottla.common.wire.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Both forms say the same. No two fields have the same value, so that none can stand in for another. */
class BinaryHeadersTest {
  private static final UUID TOPIC = new UUID(-1, 0x80000002L);
  private static final FetchRequest FETCH = new FetchRequest("c", 1, 2L << 32, 3, 4, 5, 6,
      Collections.nCopies(9, new FetchRequest.Partition(TOPIC, 7, new UUID(8, 9), 10, 11, -1, 13, 14, 15, 16)),
      new FetchRequest.Session(17, 18));
  private static final FetchResponse FETCHED = fetched(null, null);
  private static final ForwardAppendRequest APPEND = append(
      List.of(new Caller("User:zoë-名", Set.of("Group:a", "Group:b"), "::1"), Caller.anonymous("h")));
  private static final ForwardAppendResponse APPENDED = new ForwardAppendResponse(
      List.of(new ForwardAppendResponse.Item(null, null, 1, 2, 3L, true, null),
          new ForwardAppendResponse.Item(null, null, 4, 5, null, false, null)));

  private interface Reader {
    Object read(byte[] body) throws IOException;
  }

  private static FetchResponse fetched(@Nullable ErrorCode error, FetchResponse.@Nullable Diverging diverging) {
    return new FetchResponse(List.of(new FetchResponse.Partition(TOPIC, 1, error, 2, 3, 4, diverging, 5)), true);
  }

  private static ForwardAppendRequest append(@Nullable List<Caller> clients) {
    return new ForwardAppendRequest("c", 1, -1, 2, List.of(new ForwardAppendRequest.Item(TOPIC, 3, 4)), clients);
  }

  private static byte[] body(ByteBuffer header, byte... batches) {
    return ByteBuffer.allocate(header.remaining() + batches.length).put(header).put(batches).array();
  }

  @Test
  void everyFieldArrives() throws IOException {
    byte[] batches = {7, 8};
    assertThat(BinaryHeaders.fetchRequest(body(BinaryHeaders.write(FETCH)))).isEqualTo(FETCH);
    for (FetchResponse one : List.of(FETCHED, fetched(ErrorCode.NOT_LEADER, null),
        fetched(null, new FetchResponse.Diverging(6, 7)))) {
      assertThat(BinaryHeaders.fetchResponse(body(BinaryHeaders.write(one), batches)))
          .isEqualTo(new BinaryHeaders.WithBatches<>(one, ByteBuffer.wrap(batches)));
    }
    for (ForwardAppendRequest one : List.of(APPEND, append(null), append(List.of()))) {
      assertThat(BinaryHeaders.appendRequest(body(BinaryHeaders.write(one), batches)))
          .isEqualTo(new BinaryHeaders.WithBatches<>(one, ByteBuffer.wrap(batches)));
    }
    for (ForwardAppendResponse one : List.of(APPENDED, new ForwardAppendResponse(
        List.of(new ForwardAppendResponse.Item(ErrorCode.BUSY, "no", -1, -1, null, false, List.of()))))) {
      assertThat(BinaryHeaders.appendResponse(body(BinaryHeaders.write(one)))).isEqualTo(one);
    }
  }

  @Test
  void removalHorizonsArrive() throws IOException {
    FetchRequest request = new FetchRequest("c", 1, 2L << 32, 3, 4, 5, 6,
        FETCH.partitions().stream().map(one -> one.withKnownRemovalHorizon(19)).toList(), FETCH.session());
    assertThat(BinaryHeaders.fetchRequest(body(BinaryHeaders.write(request)))).isEqualTo(request);
    FetchResponse response =
        new FetchResponse(List.of(new FetchResponse.Partition(TOPIC, 1, null, 2, 3, 4, null, 5, 6L)), true);
    assertThat(BinaryHeaders.fetchResponse(body(BinaryHeaders.write(response))).header()).isEqualTo(response);
  }

  @Test
  void decliningConsumersSurvivesEveryCombinationOfOptionalFields() throws IOException {
    FetchRequest.Partition old = FETCH.partitions().getFirst();
    FetchRequest.Partition current = old.withKnownRemovalHorizon(19);
    for (List<FetchRequest.Partition> parts : List.of(List.<FetchRequest.Partition>of(), List.of(old),
        List.of(current), List.of(current, current.withReaders()))) {
      for (Integer copyBytes : new Integer[] {null, 0, 7}) {
        FetchRequest request = new FetchRequest("c", 1, 2, 3, 4, 5, 6, parts, FETCH.session(), copyBytes, true);
        assertThat(BinaryHeaders.fetchRequest(body(BinaryHeaders.write(request)))).isEqualTo(request);
      }
    }
  }

  @Test
  void aCutHeaderIsRefusedAndADamagedOneBreaksNothing() {
    damage(BinaryHeaders.write(FETCH), BinaryHeaders::fetchRequest);
    damage(BinaryHeaders.write(FETCHED), BinaryHeaders::fetchResponse);
    damage(BinaryHeaders.write(APPEND), BinaryHeaders::appendRequest);
    damage(BinaryHeaders.write(APPENDED), BinaryHeaders::appendResponse);
  }

  private static void damage(ByteBuffer header, Reader reader) {
    byte[] whole = body(header);
    assertThat(BinaryHeaders.isBinary(whole)).isTrue();
    for (int at = 1; at < whole.length; at++) {
      byte[] cut = Arrays.copyOf(whole, at);
      assertThatThrownBy(() -> reader.read(cut)).isInstanceOf(IOException.class);
      for (byte wrong : new byte[] {0x7f, -1}) {
        byte[] damaged = whole.clone();
        damaged[at] = wrong;
        Throwable thrown = catchThrowable(() -> reader.read(damaged));
        assertThat(thrown == null || thrown instanceof IOException).as("byte %d: %s", at, thrown).isTrue();
      }
    }
  }
}
