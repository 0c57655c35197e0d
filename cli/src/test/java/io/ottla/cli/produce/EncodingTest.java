package io.ottla.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EncodingTest {
  @Test
  void jsonAndEncodedValuesNeverShareARequest() {
    Encoding encoding = new Encoding(null, new Encoding.Schema("", "", () -> false));
    InputRecord json = new InputRecord(1, new byte[] {0}, new byte[] {'2'}, null, null, List.of());
    InputRecord prefixed = new InputRecord(2, null, new byte[] {0, 0, 0, 0, 1}, null, null, List.of());
    InputRecord withHeader = new InputRecord(3, null, new byte[] {'2'}, null, null,
        List.of(new InputRecord.Header("__value_schema_id", new byte[17])));

    assertThat(encoding.runs(List.of(json, json, prefixed, withHeader, json)))
        .containsExactly(List.of(json, json), List.of(prefixed, withHeader), List.of(json));
    assertThat(encoding.queries(json).getFirst()).isEqualTo("&encode=value");
    assertThat(encoding.queries(withHeader).getFirst()).isEmpty();
  }
}
