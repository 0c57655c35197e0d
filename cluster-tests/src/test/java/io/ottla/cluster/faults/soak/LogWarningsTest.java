package io.ottla.cluster.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogWarningsTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      10:00:05 | WARN  | event=upload_failed reason="Cannot write s3://b/k" | 0
      10:02:10 | WARN  | event=upload_failed reason="Cannot write s3://b/k" | 0
      10:02:11 | WARN  | event=upload_failed reason="Cannot write s3://b/k" | 1
      09:59:59 | WARN  | event=upload_failed reason="Cannot write s3://b/k" | 1
      10:00:05 | WARN  | event=upload_failed reason="NullPointerException"  | 1
      10:00:00 | WARN  | event=upload_failed reason="The download of k failed: java.net.SocketException: reset" | 0
      10:02:11 | WARN  | event=upload_failed reason="The download of k failed: java.net.SocketException: reset" | 1
      10:00:00 | WARN  | event=upload_failed reason="The download of k failed: java.io.EOFException: the response" | 0
      10:00:05 | WARN  | event=upload_failed reason="The download of k failed: java.io.EOFException: a file" | 1
      10:00:05 | WARN  | event=upload_failed reason="The download of k failed: java.nio.file.FileSystemException" | 1
      10:00:05 | WARN  | event=broker_fenced broker=101                     | 1
      10:00:05 | ERROR | A library has failed                               | 1
      10:00:05 | INFO  | event=broker_unfenced broker=101                   | 0
      """)
  void aWarningNeedsARecentFaultThatCanCauseIt(String time, String level, String message, int unexplained) {
    LogWarnings warnings = new LogWarnings(List.of(new LogWarnings.Injected("BUCKET_FAILS",
        Instant.parse("2030-01-01T10:00:00Z"), Instant.parse("2030-01-01T10:00:10Z"))));
    warnings.add("node-101.log", "2030-01-01T%s.000Z %-5s [a thread] Logger %s".formatted(time, level, message));
    assertThat(warnings.unexplained()).hasSize(unexplained);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      PAUSES       | event=groups_not_loaded epoch=7 reason="leader epoch 7 of t-0 has ended"        | true
      REASSIGN     | event=coordinator_not_loaded epoch=7 reason="leader epoch 7 of t-0 has ended"   | true
      BUCKET_FAILS | event=groups_not_loaded epoch=7 reason="leader epoch 7 of t-0 has ended"        | false
      PAUSES       | event=groups_not_loaded epoch=7 reason="unknown record type"                    | false
      UNREACHABLE  | event=dead_letter_not_written queue=jobs reason="The leader cannot be reached." | true
      UNREACHABLE  | event=dead_letter_not_written queue=jobs reason="The leader's response was lost" | true
      UNREACHABLE  | event=dead_letter_not_written queue=jobs reason="The topic does not exist."     | false
      """)
  void anOutageExplainsOnlyTheFailuresOfALeaderChange(String fault, String message, boolean explained) {
    assertThat(WarningCauses.explain(message, List.of(fault))).isEqualTo(explained);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      DISK_FULL   | event=controller_failed thread=raft remedy=none         | true
      FORCE_FAILS | event=controller_failed thread=raft-storage remedy=none | true
      KILL_ACTIVE | event=controller_failed thread=raft remedy=none         | false
      DISK_FULL   | event=controller_failed thread=controller remedy=none   | false
      FAILOVER    | event=metadata_deferred directory=/data replicas=1      | true
      STOP        | event=metadata_deferred directory=/data replicas=1      | true
      CUT         | event=metadata_deferred directory=/data replicas=1      | false
      """)
  void onlyADiskFaultOrAStoppedProcessExplainsAStorageFailure(String fault, String message, boolean explained) {
    assertThat(WarningCauses.explain(message, List.of(fault))).isEqualTo(explained);
  }
}
