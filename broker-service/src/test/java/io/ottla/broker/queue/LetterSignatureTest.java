package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LetterSignatureTest {
  /** Dead letters and backups store this form. The HMAC was computed with another implementation. */
  @Test
  void aSignatureHasItsReleasedFormAndIsBoundToItsTopicAndPartition() {
    LetterSignature signature = new LetterSignature(new UUID(1, 2), 33, 44, LetterSignature.Content.KEY_ADDED);
    ProducerRecord signed = signature.sign("secret", "dead",
        new ProducerRecord(5, 0L, "key".getBytes(UTF_8), null, List.of(new Header("a", new byte[] {1}))));
    Record letter = new Record(9, 9, signed.key(), signed.value(), signed.headers());

    assertThat(letter.headers().getLast().value()).asString(UTF_8).isEqualTo(
        "v1 00000000-0000-0001-0000-000000000002 33 44 KEY_ADDED HRozsjcj0Q0DwRvKjEtD81DJOoMQZVP5oO4JIDaRiww");
    assertThat(LetterSignature.of(letter)).isEqualTo(signature);
    assertThat(List.of(signature.isValid("secret", "dead", 5, letter), signature.isValid("other", "dead", 5, letter),
        signature.isValid("secret", "other", 5, letter), signature.isValid("secret", "dead", 6, letter)))
        .containsExactly(true, false, false, false);
  }
}
