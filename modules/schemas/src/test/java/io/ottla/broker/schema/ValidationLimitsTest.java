package io.ottla.broker.schema;

import static io.ottla.broker.schema.TestSchemas.doubling;
import static io.ottla.broker.schema.TestSchemas.topic;
import static io.ottla.broker.schema.TestSchemas.violations;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.TopicImage;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No schema and no value can occupy a broker. Without its limit, each of these cases would not end. */
@Timeout(120)
class ValidationLimitsTest {
  private static void assertRejected(String schema, String value, String reason) {
    assertThat(violations(schema, value)).singleElement().asString().contains(reason);
  }

  @Test
  void referencesThatExpandExponentiallyExceedTheWorkLimit() {
    assertRejected(doubling("allOf", 60, "{'type':'number'}"), "1", "work limit");
    assertRejected(doubling("anyOf", 60, "false"), "1", "work limit");
    assertRejected("{'items':{'allOf':[{'$ref':'#'},{'$ref':'#'}]}}", "[".repeat(60) + "]".repeat(60), "work limit");
  }

  @Test
  void annotationsAreBounded() {
    String schema = "{'unevaluatedProperties':false," + doubling("allOf", 60, "{'properties':{'a':true}}").substring(1);
    assertRejected(schema, "{'a':1}", "limit");
  }

  @Test
  void nestingIsBoundedOnAVirtualThread() throws Exception {
    FutureTask<Void> task = new FutureTask<>(() -> {
      String schema = "{'items':{'$ref':'#'},'pattern':'^(a?){250}$','uniqueItems':true}";
      assertThat(violations(schema, "[".repeat(240) + "'a'" + "]".repeat(240))).isEmpty();
      assertRejected(schema, "[".repeat(900) + "]".repeat(900), "nests more than");
      assertRejected("true", "[".repeat(100_000) + "]".repeat(100_000), "nested too deeply");
    }, null);
    Thread.startVirtualThread(task);
    task.get();
  }

  @Test
  void uniqueItemsHandlesALargeArrayWhoseHashCodesCollide() {
    String items = IntStream.range(0, 1 << 14)
        .mapToObj(i -> "['" + Integer.toBinaryString(i | 1 << 14).replace("0", "Aa").replace("1", "BB") + "']")
        .collect(Collectors.joining(","));
    assertThat(violations("{'uniqueItems':true}", "[" + items + "]")).isEmpty();
    assertRejected("{'uniqueItems':true}", "[" + items + ",['" + "BB".repeat(15) + "']]", "unique");
  }

  @Test
  void aPatternThatWouldBacktrackRunsInLinearTime() {
    assertRejected("{'pattern':'^(a+)+$'}", "'" + "a".repeat(10_000) + "!'", "must match the pattern");
    assertRejected("{'pattern':'.{1,1000}b'}", "'" + "a".repeat(100_000) + "'", "work limit");
    assertRejected("{'pattern':'^(?=(a+)+$)(?<!(a*)*b)'}", "'" + "a".repeat(10_000) + "!'", "must match the pattern");
    assertRejected("{'pattern':'" + "(?!b)".repeat(900) + "'}", "'" + "a".repeat(20_000) + "'", "work limit");
  }

  @Test
  void numbersBeyondTheLimitsAreRejected() {
    assertRejected("{'multipleOf':3}", "1e99999999999", "number");
    assertRejected("{'multipleOf':3}", "9".repeat(100_000), "number");
  }

  @Test
  void aValueWhoseTreeWouldNotFitInMemoryIsNotParsed() {
    assertRejected("true", "[{}" + ",{}".repeat(500_000) + "]", "memory limit");
  }

  @Test
  void aPatternIsChargedOnlyForTheStatesThatItVisits() {
    String schema = "{'items':{'pattern':'^([a-z]{1,400}|[0-9]{1,400}|[A-Z]{1,400})$'}}";
    assertThat(violations(schema, "['a'" + ",'abcdefghijklmnopqrstuvwxyz'".repeat(1_000) + "]")).isEmpty();
  }

  @Test
  void aRequestThatExceedsItsWorkLimitIsTooLargeAndItsValuesAreNotInvalid() {
    TopicImage topic = topic(TestSchemas.COSTLY_NUMBERS);
    SchemaValidator.Session session = SchemaValidator.withoutMetrics().open(HeldMemory.unlimited());
    assertThat(catchThrowableOfType(OttlaException.class, () -> {
      for (int i = 0; i < 5; i++) {
        assertThat(session.violations(topic, UTF_8.encode("1"), List.of())).isEmpty();
      }
    }).code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(session.violations(topic, UTF_8.encode("null"), List.of())).isEmpty();
  }

  @Test
  void aValueCannotUseTheAllowancesOfOtherValues() {
    Budget budget = new Budget(HeldMemory.unlimited());
    budget.startValue(1_000_000);
    budget.startValue(0);
    budget.spend(Budget.STEPS_PER_VALUE + Budget.RESERVE_STEPS);
    assertThat(catchThrowableOfType(UnusableInputException.class, () -> budget.spend(1))).isNotNull();
  }

  @Test
  void theWorkOfARequestHasAFixedMaximum() {
    Budget budget = new Budget(HeldMemory.unlimited());
    for (long spent = 0; spent < Budget.MAX_STEPS_PER_REQUEST; spent += Budget.MAX_STEPS_PER_VALUE) {
      budget.startValue(1_000_000);
      budget.spend(Budget.MAX_STEPS_PER_VALUE);
    }
    budget.startValue(1_000_000);
    assertThat(catchThrowableOfType(OttlaException.class, () -> budget.spend(1)).code())
        .isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
  }

  @Test
  void memoryThatTheOtherRecordsHoldDoesNotMakeAValueInvalid() {
    HeldMemory memory = new MemoryBudget(16 * 1024 * 1024).open(MemoryUse.READ);
    memory.hold(memory.largest() - 1_000);
    SchemaValidator.Session session = SchemaValidator.withoutMetrics().open(memory);
    assertThat(catchThrowableOfType(OttlaException.class,
        () -> session.violations(topic("true"), UTF_8.encode("1"), List.of())).code())
        .isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
  }

  @Test
  void theParsedValueIsChargedToTheRequestUntilItIsReleased() {
    HeldMemory memory = HeldMemory.unlimited();
    SchemaValidator.Session session = SchemaValidator.withoutMetrics().open(memory);
    assertThat(session.violations(topic("true"), UTF_8.encode("[{}" + ",{}".repeat(999) + "]"), List.of())).isEmpty();
    assertThat(memory.bytes()).isGreaterThan(100_000);
    session.releaseMemory();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void theCacheEvictsSchemasBeyondItsSize() {
    HeapAccount account = HeapAccount.fixed(5_000);
    SchemaValidator validator = new SchemaValidator((_, _) -> {}, account);
    for (int i = 0; i < 30; i++) {
      assertThat(validator.open(HeldMemory.unlimited()).violations(topic("{'const':" + i % 20 + "}"),
          UTF_8.encode("" + i % 20), List.of())).isEmpty();
    }
    assertThat(account.used()).isBetween(1L, 5_000L);
  }
}
