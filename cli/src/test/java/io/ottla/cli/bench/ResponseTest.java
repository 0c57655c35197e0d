package io.ottla.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.hc.core5.http.io.support.ClassicResponseBuilder;
import org.junit.jupiter.api.Test;

class ResponseTest {
  private final Response response = new Response(null);

  private void read(String body) throws IOException {
    response.read(ClassicResponseBuilder.create(200).addHeader("X", "\"offset\":7").setEntity(body).build());
  }

  @Test
  void aResponseWithoutABodyKeepsNothingOfThePreviousResponse() throws IOException {
    read("{\"offset\":1}");
    response.read(ClassicResponseBuilder.create(204).build());

    assertThat(response.status()).isEqualTo(204);
    assertThat(response.bodyText()).isEmpty();
    assertThat(response.header("X")).isEmpty();
    assertThat(response.offsets()).isZero();
  }

  @Test
  void offsetsAreCountedInTheBodyOnlyAndOnlyWhereTheyAreNumbers() throws IOException {
    read("{\"offsets\":[{\"offset\":1},{\"offset\": 20},{\"offset\":null,\"a\":{\"offset\":3}},{\"offset\":");

    assertThat(response.offsets()).isEqualTo(3);
  }

  @Test
  void eachOffsetOfALongBodyIsCountedOnceWhereverTheBufferEnds() throws IOException {
    for (int shift = 0; shift < 30; shift++) {
      read(" ".repeat(shift) + "{\"offset\": 1},{\"offset\":null},".repeat(7_000));

      assertThat(response.offsets()).isEqualTo(7_000);
    }
  }
}
