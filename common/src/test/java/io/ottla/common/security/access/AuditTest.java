package io.ottla.common.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditTest {
  private static final Caller ADMIN = Caller.user("admin", "127.0.0.1");

  private final Logger logger = (Logger) LoggerFactory.getLogger("audit");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void capture() {
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
  }

  @AfterEach
  void release() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  private List<String> lines(String event) {
    return List.copyOf(log.list).stream().map(ILoggingEvent::getFormattedMessage)
        .filter(line -> line.startsWith("event=" + event + " ")).toList();
  }

  private static void changed(AdminRequest<?> request) {
    Audit.describe(request).forEach(one -> Audit.changed(ADMIN, one));
  }

  @Test
  void whatClientsSendEndsNoLine() {
    assertThat(Audit.clean("a\r\nevent=login \"b\"\u202e")).isEqualTo("a??event=login ?b??");
    assertThat(Audit.clean("x".repeat(1000))).hasSize(256);
  }

  @Test
  void everyEntryOfABatchIsLoggedWhole() {
    List<Acl> acls = Stream.of("a", "b", "c").map(name -> new Acl(ResourceType.TOPIC, name.repeat(249),
        PatternType.LITERAL, "User:eve", Acl.ANY, AclOperation.READ, Permission.DENY)).toList();
    changed(AlterSecurityRequest.ofAcls(acls, List.of()));
    assertThat(lines("changed")).zipSatisfy(acls, (line, acl) -> assertThat(line).contains(acl.toString()));
  }

  @Test
  void aLongChangeIsNotTruncated() {
    changed(new AlterTopicConfigsRequest("t".repeat(249),
        List.of(new AlterTopicConfigsRequest.Change("retention.ms", "12345")), false));
    assertThat(lines("changed")).singleElement().asString().contains("retention.ms", "12345");
  }

  @Test
  void aChangeOfAUserSaysWhatChangedWithoutTheHash() {
    changed(AlterSecurityRequest.of(new UserChange("eve", UserAction.UPDATE, "hash", false)));
    assertThat(lines("changed")).singleElement().asString().contains("UPDATE eve password=set enabled=false")
        .doesNotContain("hash");
  }

  @Test
  void failedAttemptsAreTruncatedAndRateLimited() {
    String large = "x".repeat(4_000);
    IntStream.range(0, 2_000).forEach(i -> Audit.authenticationFailed(i + large, "127.0.0.9", large, "wrong password"));
    assertThat(lines("login_refused")).hasSizeBetween(100, 1_000).allMatch(line -> line.length() < 700);
  }
}
