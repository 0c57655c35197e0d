package io.ottla.common.metadata.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicConfigsTest {

  @Test
  void everyDefaultIsValid() {
    assertThat(TopicConfigs.all().values()).allSatisfy(key -> assertThat(key.problem(key.defaultValue())).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"retention.ms,-1", "retention.ms,9223372036854775807", "min.insync.replicas,1",
      "cleanup.policy,'compact, delete'", "compression.type,zstd", "message.timestamp.type,LogAppendTime",
      "min.cleanable.dirty.ratio,0.25", "segment.bytes,1024"})
  void sensibleValuesAreAccepted(String name, String value) {
    assertThat(TopicConfigs.problem(name, value)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"retention.ms,-2", "retention.ms,1h", "retention.ms,''", "retention.ms,9223372036854775808",
      "min.insync.replicas,0", "cleanup.policy,shred", "cleanup.policy,''", "compression.type,rar",
      "message.timestamp.type,createtime", "min.cleanable.dirty.ratio,NaN", "segment.bytes,1", "no.such.key,1",
      "max.decompressed.message.bytes,1000", "leader.replication.throttled.replicas,0"})
  void otherValuesAreRefusedWithTheNameInTheMessage(String name, String value) {
    assertThat(TopicConfigs.problem(name, value)).hasValueSatisfying(problem -> assertThat(problem).contains(name));
  }

  @ParameterizedTest
  @CsvSource({"preallocate,TRUE,true", "unclean.leader.election.enable,' False ',false",
      "retention.ms,' +86400000 ',86400000",
      "retention.ms,86400000.0,86400000", "retention.ms,8.64E7,86400000", "retention.bytes,-1.0,-1",
      "retention.ms,9223372036854775807,9223372036854775807", "cleanup.policy,' compact , delete ','compact,delete'",
      "cleanup.policy,'delete,compact,delete','delete,compact'", "compression.type,none,none",
      "min.cleanable.dirty.ratio,' 0.50',0.50", "segment.bytes,007000,7000"})
  void everySpellingThatKafkaOrAJsonProgramMakesIsStoredInTheUsualOne(String name, String value, String canonical) {
    assertThat(TopicConfigs.canonical(name, value)).isEqualTo(canonical);
  }

  @ParameterizedTest
  @CsvSource({"retention.ms,1.5", "retention.ms,1e99999999", "retention.ms,1e-2147483647", "retention.ms,NaN",
      "retention.ms,'1,000'", "max.message.bytes,0", "max.message.bytes,163", "segment.bytes,2147483648"})
  void whatIsNoNumberWithinTheBoundsIsRefusedWithTheBound(String name, String value) {
    assertThat(TopicConfigs.problem(name, value)).hasValueSatisfying(problem -> assertThat(problem)
        .contains(name, "an integer ",
            "The default is " + Objects.requireNonNull(TopicConfigs.all().get(name)).defaultValue()));
  }

  @ParameterizedTest
  @CsvSource({"retention.hours,retention.ms", "log.retention.hours,retention.ms", "log.retention.ms,retention.ms",
      "message.max.bytes,max.message.bytes", "log.roll.hours,segment.ms", "log.segment.bytes,segment.bytes",
      "log.flush.interval.ms,flush.ms", "retention_ms,retention.ms", "Cleanup.Policy,cleanup.policy",
      "retentoin.ms,retention.ms", "min.insync.replica,min.insync.replicas", "log.cleanup.policy,cleanup.policy",
      "num.partitions,partition count and replication factor"})
  void anUnknownNameIsRefusedWithTheOneThatIsMeant(String name, String meant) {
    assertThat(TopicConfigs.problem(name, "1")).hasValueSatisfying(problem -> assertThat(problem).contains(meant));
  }

  @Test
  void aNameOfAMegabyteIsRefusedAtOnceAndNotRepeated() {
    assertThat(TopicConfigs.problem("x".repeat(1 << 20), "y".repeat(1 << 20)))
        .hasValueSatisfying(problem -> assertThat(problem).hasSizeLessThan(300));
    assertThat(TopicConfigs.problem("retention.ms", "1".repeat(1 << 20)))
        .hasValueSatisfying(problem -> assertThat(problem).hasSizeLessThan(400));
  }

  @Test
  void ofSeveralProblemsTheFirstInNameOrderIsReported() {
    assertThat(TopicConfigs.problem(Map.of("retention.ms", "x", "cleanup.policy", "y", "segment.bytes", "1")))
        .hasValueSatisfying(problem -> assertThat(problem).contains("cleanup.policy"));
  }
}
