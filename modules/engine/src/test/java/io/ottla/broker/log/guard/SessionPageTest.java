package io.ottla.broker.log.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SessionPageTest {
  private static final SessionPage SAMPLE =
      new SessionPage(List.of(new GuardEntry(new WriteGuard.Session(new UUID(1, 2), 3, 4, 5), 6, 7),
          new GuardEntry(new WriteGuard.Session(new UUID(8, 9), 10, 11, 12), 13, 14)), 27, 15, 16, true);

  @Test
  void aPageHasItsReleasedForm() throws IOException {
    GoldenFile golden = GoldenFile.open("session-page.txt");
    SessionPage page = SessionPage.decode(ByteBuffer.wrap(golden.encoded("page", SAMPLE.encode().array())));
    golden.verify();

    assertThat(page).isEqualTo(SAMPLE);
  }

  @Test
  void aCorruptOrIncompletePageIsRejected() {
    byte[] intact = SAMPLE.encode().array();
    for (int at = 0; at < intact.length; at++) {
      byte[] corrupt = intact.clone();
      corrupt[at] ^= 1;
      for (ByteBuffer bytes : List.of(ByteBuffer.wrap(corrupt), ByteBuffer.wrap(intact, 0, at))) {
        assertThatThrownBy(() -> SessionPage.decode(bytes)).isInstanceOf(OttlaException.class);
      }
    }
  }
}
