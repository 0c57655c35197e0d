package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.storage.NioLogDirectory;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This version replays the journal of release 0.3.0, and that release rejects the journal of this version. */
final class JournalFormat2Test {
  private static final String RELEASED_MARK =
      " (with a journal that only a newer version can replay: start that version and stop it cleanly)";
  private static final String EMPTY_FILE = "4f54544c414a303200000000000000019a3513db";
  /** Written by release 0.3.0: one entry each for the records "a" and "b". */
  private static final String WRITTEN_FILE = "4f54544c414a303200000000000000028965e02fbf4db0f3000000450000000000000001"
      + "000000000000000300000000000000040000000000000000000000000000000000000001"
      + "0000000000000002000000140000000000000000000000390000000002965a94b1000000"
      + "0000000000018bcfe568000000018bcfe56800ffffffffffffffffffffffffffff000000"
      + "010e00000001026100332b55880000004500000000000000010000000000000003000000"
      + "000000000400000000000000000000004500000000000000020000000000000002000000"
      + "990000000000000001000000390000000002a2bd3c280000000000000000018bcfe56800"
      + "0000018bcfe56800ffffffffffffffffffffffffffff000000010e00000001026200";

  @TempDir
  private Path root;

  private LogStore started() throws IOException {
    LogStore store = new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(2, 1)), LogConfig.DEFAULT);
    assertThat(store.start().isCorrupt()).isFalse();
    return store;
  }

  private SequencedMap<String, String> metadata() throws IOException {
    return Objects.requireNonNull(ChecksummedText.decodeValues(Files.readAllBytes(root.resolve("directory.metadata"))));
  }

  @Test
  void theReleasedJournalIsReplayed() throws IOException {
    try (LogStore store = started()) {
      store.create(Batches.METADATA);
    }
    SequencedMap<String, String> marked = metadata();
    marked.put("broker.id", "1" + RELEASED_MARK);
    Files.write(root.resolve("directory.metadata"), ChecksummedText.encode(marked));
    Files.write(root.resolve("journal-0"), HexFormat.of().parseHex(EMPTY_FILE));
    Files.write(root.resolve("journal-1"), HexFormat.of().parseHex(WRITTEN_FILE));
    try (LogStore store = started()) {
      assertThat(Batches.values(store.logs().getFirst())).containsExactly("a", "b");
    }
    assertThat(metadata()).containsEntry("broker.id", "1");
  }

  @Test
  void theReleaseRecognizesItsBrokerIdOnlyAfterACleanStop() throws IOException {
    LogStore store = started();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    log.appender().appendAsLeader(Batches.of("a"), 0, Batches.NOW);
    store.flushTogether(List.of(log));
    assertThat(metadata().get("broker.id")).isNotIn("1", "1" + RELEASED_MARK);
    store.closeCleanly(1);
    assertThat(metadata()).containsEntry("broker.id", "1");
  }
}
