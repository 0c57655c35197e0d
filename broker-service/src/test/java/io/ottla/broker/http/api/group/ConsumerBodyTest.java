package io.ottla.broker.http.api.group;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonDefaults;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class ConsumerBodyTest {
  @ParameterizedTest
  @ValueSource(strings = {"topic", "partition", "offset", "next_offset", "expected_offset", "topic_id"})
  void anArrayInAFieldOfACommitIsRejectedWithTheFieldsName(String field) {
    ObjectNode entry = JsonDefaults.mapper().build().createObjectNode();
    entry.put("topic", "orders").put("partition", 0).put("offset", 7).putArray(field).add(1);
    assertThatThrownBy(() -> ConsumerBody.commit(entry, false)).isInstanceOf(OttlaException.class)
        .hasMessageContaining("'" + field + "'");
  }
}
