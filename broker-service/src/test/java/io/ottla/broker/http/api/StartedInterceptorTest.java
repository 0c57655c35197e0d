package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.servlet.HandlerMapping;

/** A broker that has not read its own registration denies nothing and answers nothing (M38). */
class StartedInterceptorTest {
  private final View view = new View();
  private final StartedInterceptor interceptor = new StartedInterceptor(view, (_, _) -> {});

  private static final class View implements BrokerView {
    long epoch = -1;
    MetadataImage image = MetadataImage.EMPTY;
    boolean outdated;
    /** What the controllers have committed; null while none answers. */
    @Nullable
    MetadataImage committed;
    int asked;
    Optional<String> levelProblem = Optional.empty();

    @Override
    public Optional<String> levelProblem() {
      return levelProblem;
    }

    @Override
    public boolean outdated() {
      return outdated;
    }

    @Override
    public boolean catchUp(Duration timeout) {
      asked++;
      if (committed == null) {
        return false;
      }
      image = committed;
      outdated = false;
      return true;
    }

    @Override
    public int brokerId() {
      return 1;
    }

    @Override
    public long brokerEpoch() {
      return epoch;
    }

    @Override
    public String clusterId() {
      return "c1";
    }

    @Override
    public MetadataImage image() {
      return image;
    }

    @Override
    public boolean awaitIndex(long index, Duration timeout) {
      return image.index() >= index;
    }
  }

  private boolean letsThrough() throws InterruptedException {
    return letsThrough(Map.of());
  }

  private boolean letsThrough(Map<String, String> names) throws InterruptedException {
    MockHttpServletRequest request = new MockHttpServletRequest();
    request.setAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE, names);
    return interceptor.preHandle(request, new MockHttpServletResponse(), this);
  }

  /** Started, and has answered before. */
  private void serves(MetadataImage image) throws InterruptedException {
    view.epoch = 1;
    view.image = image;
    letsThrough();
    view.asked = 0;
  }

  private void assertSentAway() {
    assertThatThrownBy(this::letsThrough).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  @Test
  void requestsWaitForTheOwnRegistrationInTheImage() throws InterruptedException {
    assertSentAway();
    view.epoch = 3;
    assertSentAway();
    view.image = MetadataDelta.of(MetadataImage.EMPTY, 3, 1, List.of()).image();
    assertThat(letsThrough()).isTrue();
  }

  @Test
  void aBrokerThatWaitsForTheMetadataLevelNamesTheCause() {
    view.epoch = 3;
    view.levelProblem = Optional.of("The level is too low.");
    assertSentAway();
    assertThatThrownBy(interceptor::requireStarted).hasMessage("This broker is still starting. The level is too low.");
  }

  @Test
  void aNewRegistrationLaterSendsNobodyAway() throws InterruptedException {
    view.epoch = 3;
    view.image = MetadataDelta.of(MetadataImage.EMPTY, 3, 1, List.of()).image();
    assertThat(letsThrough()).isTrue();
    view.epoch = 9;
    assertThat(letsThrough()).isTrue();
  }

  @Test
  void whatThePathNamesAndIsUnknownHereIsAskedForFirst() throws InterruptedException {
    MetadataLog log = MetadataLog.withBrokers(1);
    serves(log.image());
    log.create("t", 2, 1);
    view.committed = log.image();
    assertThat(letsThrough(Map.of("topic", "t", "partition", "1"))).isTrue();
    assertThat(view.image.topic("t")).isPresent();
    assertThat(view.asked).isEqualTo(1);
    letsThrough(Map.of("topic", "t", "partition", "1"));
    letsThrough(Map.of("topic", "t"));
    letsThrough();
    assertThat(view.asked).as("questions about what is known").isEqualTo(1);
    letsThrough(Map.of("topic", "t", "partition", "2"));
    letsThrough(Map.of("topic", "nobody"));
    assertThat(view.asked).isEqualTo(3);
  }

  @Test
  void whenNoControllerAnswersTheUnknownIsNotDeniedAndTheKnownIsServed() throws InterruptedException {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.create("t", 1, 1);
    serves(log.image());
    assertThat(letsThrough(Map.of("topic", "t"))).isTrue();
    assertThatThrownBy(() -> letsThrough(Map.of("topic", "unheard"))).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.CONTROLLER_NOT_AVAILABLE));
    view.outdated = true;
    assertThatThrownBy(() -> letsThrough(Map.of("topic", "t"))).isInstanceOf(OttlaException.class);
  }

  @Test
  void aBrokerThatSleptAsksBeforeItAnswersAnything() throws InterruptedException {
    MetadataLog log = MetadataLog.withBrokers(1);
    serves(log.image());
    log.create("t", 1, 1);
    view.committed = log.image();
    letsThrough();
    assertThat(view.image.topic("t")).isEmpty();
    view.outdated = true;
    letsThrough();
    assertThat(view.image.topic("t")).isPresent();
  }
}
