package io.ottla.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTopicResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RequestCollapserTest {
  private final MetadataLog log = MetadataLog.withBrokers(1);
  private final List<Integer> batchSizes = new ArrayList<>();
  private final CompletableFuture<Boolean> responding = new CompletableFuture<>();
  private final RequestCollapser collapser = new RequestCollapser(log::image, this::commit);

  private Optional<List<AdminResponse>> commit(List<AdminRequest<?>> requests) {
    responding.join();
    batchSizes.add(requests.size());
    List<String> names = requests.stream().map(one -> ((CreateTopicRequest) one).name()).toList();
    if (names.contains("lost")) {
      throw ErrorCode.INDETERMINATE.exception("The response was lost.");
    }
    return names.contains("invalid") ? Optional.empty()
        : Optional.of(names.stream().<AdminResponse>map(name -> new CreateTopicResponse(null, name, 1, 1, 9)).toList());
  }

  private String create(String name, int partitions) {
    try {
      return collapser.tryCommit(new CreateTopicRequest(name, partitions, 1, null, Map.of(), false))
          .map(response -> ((CreateTopicResponse) response).name()).orElse("alone");
    } catch (OttlaException e) {
      return e.code().name();
    }
  }

  /** The controller responds to the first topic only after the others have been queued in order. */
  private List<String> createAll(int partitions, List<String> names) {
    List<CompletableFuture<String>> results = new ArrayList<>();
    for (String name : names) {
      results.add(CompletableFuture.supplyAsync(() -> create(name, partitions), task -> {
        Thread thread = Thread.ofPlatform().daemon().start(task);
        while (thread.isAlive() && LockSupport.getBlocker(thread) == null) {
          Thread.onSpinWait();
        }
      }));
    }
    responding.complete(true);
    return results.stream().map(CompletableFuture::join).toList();
  }

  @Test
  void waitingChangesShareABatchAndGetTheirOwnResponses() {
    List<String> names = IntStream.range(0, 40).mapToObj(i -> "t" + i).toList();
    assertThat(createAll(3, names)).isEqualTo(names);
    assertThat(batchSizes).containsExactly(1, 32, 7);
  }

  @Test
  void onlyARejectedBatchIsSentAgainAndAFailureAffectsNoOtherBatch() {
    assertThat(createAll(AdminBatch.WINDOW / 2, List.of("a", "b", "invalid", "lost", "c", "d")))
        .containsExactly("a", "alone", "alone", "INDETERMINATE", "INDETERMINATE", "d");
    assertThat(batchSizes).containsExactly(1, 2, 2, 1);
  }

  @Test
  void anExistingTopicGetsNoBatch() {
    responding.complete(true);
    log.create("old", 1, 1);
    assertThat(create("old", 1)).isEqualTo("alone");
    assertThat(batchSizes).isEmpty();
  }
}
