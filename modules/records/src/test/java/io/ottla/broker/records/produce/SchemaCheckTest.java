package io.ottla.broker.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.TestSchemas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SchemaCheckTest {
  private static final String VALID = "{\"amount\":1}";
  private static final String NEGATIVE = "{\"amount\":-1}";

  private final SchemaValidator validator = SchemaValidator.withoutMetrics();
  private String schema = TestSchemas.ORDER;

  private SchemaCheck run(Validation validation, @Nullable String... values) {
    List<ProducerRecord> records = Stream.of(values).map(value -> new ProducerRecord(null, null,
        "not JSON".getBytes(UTF_8), value == null ? null : value.getBytes(UTF_8), List.of())).toList();
    return SchemaCheck.run(validator, TestSchemas.topic(schema),
        new ProduceCommand("t", records, Acks.ALL, 1_000, validation), EncodedRecords.unchanged(records),
        HeldMemory.unlimited());
  }

  @Test
  void keysAreNotCheckedAndATombstonePasses() {
    assertThat(run(Validation.SCHEMA_FIRST, VALID, null)).isSameAs(SchemaCheck.PASSED);
  }

  @ParameterizedTest
  @EnumSource(names = {"SCHEMA_FIRST", "ALL_FIRST"})
  void oneInvalidValueRejectsTheWholeRequest(Validation validation) {
    OttlaException failure = catchThrowableOfType(OttlaException.class, () -> run(validation, VALID, NEGATIVE));
    assertThat(failure.code()).isEqualTo(ErrorCode.SCHEMA_VIOLATION);
    assertThat(failure.details()).isEqualTo(
        Map.of("errors", List.of(Map.of("record", 1, "path", "/amount", "message", "must be at least 0"))));
  }

  @Test
  void aRequestBeyondTheWorkLimitIsTooLargeUnlessARecordIsInvalid() {
    schema = TestSchemas.COSTLY_NUMBERS;
    OttlaException tooLarge =
        catchThrowableOfType(OttlaException.class, () -> run(Validation.SCHEMA_FIRST, "1", "2", "3", "4"));
    assertThat(tooLarge.code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(tooLarge.details()).isEmpty();
    assertThat(catchThrowableOfType(OttlaException.class, () -> run(Validation.SCHEMA_FIRST, "x", "1", "2", "3", "4"))
        .code()).isEqualTo(ErrorCode.SCHEMA_VIOLATION);
    SchemaCheck each = run(Validation.EACH_RECORD, "1", "2", "3", "4", "true");
    assertThat(each.rejection(0, 0)).isNull();
    assertThat(each.rejection(3, 0)).extracting("code").isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(each.rejection(4, 0)).isNull();
  }

  @Test
  void atMostTenErrorsAreReported() {
    String[] values = Stream.generate(() -> "").limit(50).toArray(String[]::new);
    OttlaException failure = catchThrowableOfType(OttlaException.class, () -> run(Validation.SCHEMA_FIRST, values));
    assertThat((List<?>) failure.details().get("errors")).hasSize(10);
  }

  @Test
  void withValidationOfEachRecordOnlyTheInvalidRecordsFail() {
    SchemaCheck check = run(Validation.EACH_RECORD, NEGATIVE, VALID, "text");
    assertThat(check.rejection(0, 3)).isEqualTo(new RecordResult.Failed(3, ErrorCode.SCHEMA_VIOLATION,
        "The value does not match the topic's schema at /amount: must be at least 0."));
    assertThat(check.rejection(1, 3)).isNull();
    assertThat(check.rejection(2, 3)).asString().contains("not JSON");
  }
}
