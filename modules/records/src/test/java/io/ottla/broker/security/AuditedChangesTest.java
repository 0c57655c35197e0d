package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditedChangesTest {
  @Test
  void aChangeWithAnUnknownOutcomeIsLoggedAndARejectedOneIsNot() {
    try (AuditLines audit = new AuditLines()) {
      for (ErrorCode code : List.of(ErrorCode.UNKNOWN_TOPIC, ErrorCode.INDETERMINATE)) {
        assertThatThrownBy(() -> AuditedChanges.run(Caller.user("admin", "127.0.0.1"),
            new DeleteTopicRequest(code.name()), () -> {
              throw new OttlaException(code, "failed");
            })).hasMessage("failed");
      }
      assertThat(audit.of("changed")).singleElement().asString().contains("INDETERMINATE")
          .endsWith(" outcome=unknown");
    }
  }
}
