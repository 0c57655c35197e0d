package io.ottla.broker.records.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterMistakesTest {
  @ParameterizedTest
  @ValueSource(strings = {"value.urgent", "header.type", "type:order", "'order'", "*", "exists(value.urgent)"})
  void anUnquotedWordIsReported(String word) {
    assertThat(RecordFilter.parse(word).likelyMistakes()).singleElement().asString()
        .contains(": '" + word + "'.", "= true", "!= null", "double quotes");
  }

  @Test
  void keywordsAreNotReportedAsWords() {
    assertThat(RecordFilter.parse("not value.urgent or (a and \"b\")").likelyMistakes()).singleElement().asString()
        .contains(": 'value.urgent', 'a'.");
  }

  @Test
  void aHeaderNameWithCapitalsIsReportedInLowerCase() {
    assertThat(RecordFilter.parse("header.X-GitHub-Event = 1 or header.\"Event-Type\" = 2").likelyMistakes())
        .singleElement().asString().contains("'x-github-event', 'event-type'");
  }

  @Test
  void comparisonsAndStringsAreNotReported() {
    assertThat(RecordFilter.parse("not value.Urgent = true and header.type = \"A\" or \"b\"").likelyMistakes())
        .isEmpty();
  }

  @Test
  void theWarningOfTheLongestFilterFitsInAHeader() {
    String filter = IntStream.range(0, 16).mapToObj(i -> i + "x".repeat(55)).collect(Collectors.joining(" or "));
    assertThat(RecordFilter.parse(filter).likelyMistakes()).singleElement().asString().contains("'15x")
        .hasSizeLessThan(1_000);
  }
}
