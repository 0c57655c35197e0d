package io.ottla.common.metadata.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicTypingTest {
  @ParameterizedTest
  @CsvSource({"VALUE, TopicRecordNameStrategy, TOPIC_NAME, TOPIC_RECORD_NAME",
      "KEY, RecordNameStrategy, TOPIC_NAME, RECORD_NAME", "KEY, TopicNameStrategy, TOPIC_NAME, TOPIC_NAME",
      "VALUE, RecordNameStrategy, TOPIC_RECORD_NAME, TOPIC_RECORD_NAME"})
  void confluentsStrategyReplacesTheDefault(RecordPart part, String type, String own, SubjectNameStrategy effective) {
    String name = TopicTyping.strategySetting(part);
    Map<String, String> settings = Map.of("confluent." + TopicTyping.validationSetting(part), "true",
        "confluent." + name, "io.confluent.kafka.serializers.subject." + type, name, own);
    assertThat(TopicConfigs.problem(settings)).isEmpty();
    assertThat(TopicTyping.of(settings).rule(part))
        .isEqualTo(new TopicTyping.Rule(TopicTyping.Validation.ID, effective));
  }

  @Test
  void theKeyVersionIsLatestOrAPositiveNumber() {
    assertThat(TopicTyping.of(Map.of(TopicTyping.KEY_VERSION, "latest"))).isEqualTo(TopicTyping.DEFAULT);
    assertThat(TopicTyping.of(Map.of(TopicTyping.KEY_VERSION, "12")).keyVersion()).isEqualTo(12);
    assertThat(List.of("0", "-1", "", "first", "9999999999"))
        .allMatch(value -> TopicConfigs.problem(TopicTyping.KEY_VERSION, value).isPresent());
  }
}
