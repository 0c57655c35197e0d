package io.ottla.broker.http.api.records.produce.v3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DocumentReaderTest {
  private static final String BODY = "{} {\"value\":{\"data\":\"" + "x".repeat(20_000) + "\"}} [";

  private static DocumentReader reader(HeldMemory memory) {
    return new DocumentReader(new ByteArrayInputStream(BODY.getBytes(UTF_8)), 1 << 20, memory);
  }

  @Test
  void aMalformedObjectEndsTheRecordsOfABody() throws IOException {
    assertThat(reader(HeldMemory.unlimited()).readUpTo(9)).map(document -> document.rejection() == null)
        .containsExactly(true, true, false);
  }

  @Test
  void aLackOfMemoryFailsTheRequestInsteadOfShorteningIt() {
    assertThatThrownBy(() -> reader(new MemoryBudget(1_000).open(MemoryUse.PRODUCE)).readUpTo(9))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
  }
}
