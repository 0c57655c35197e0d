package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the static member classes, which Surefire does not discover, and checks when their clusters start and stop. */
class OttlaExtensionTest {
  private static @Nullable OttlaExtension underTest;

  private FakeLauncher launcher;

  @BeforeEach
  void createExtension(@TempDir Path directory) {
    launcher = new FakeLauncher(directory);
    underTest = OttlaExtension.of(launcher.builder());
    StaticField.ottla = underTest;
  }

  @AfterEach
  void closeSharedCluster() {
    extension().cluster().close();
  }

  private static OttlaExtension extension() {
    return Objects.requireNonNull(underTest);
  }

  static class StaticField {
    @RegisterExtension
    static @Nullable OttlaExtension ottla;

    @RepeatedTest(2)
    void usesTheCluster() {
      assertThat(extension().httpUrl()).isEqualTo("http://127.0.0.1:1");
    }
  }

  static class WithNestedClass extends StaticField {
    @Nested
    class Inner {
      @Test
      void usesTheSameCluster() {
        assertThat(extension().httpUrls()).hasSize(2);
      }
    }
  }

  static class InstanceField {
    @RegisterExtension
    final OttlaExtension ottla = extension();

    @RepeatedTest(2)
    void usesTheCluster() {
      assertThat(ottla.bootstrapServers()).startsWith("127.0.0.1:2");
    }
  }

  abstract static class SpringBase extends StaticField {
    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("spring.kafka.bootstrap-servers", extension()::bootstrapServers);
    }
  }

  static class WithSpring extends SpringBase {}

  private static void run(Class<?> testClass, int tests) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(
        LauncherDiscoveryRequestBuilder.request().selectors(selectClass(testClass)).build(),
        listener);
    assertThat(listener.getSummary().getFailures()).isEmpty();
    assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(tests);
  }

  @Test
  void aStaticFieldHasOneClusterForEachTopLevelClass() throws IOException {
    run(WithNestedClass.class, 3);
    run(StaticField.class, 2);
    assertThat(launcher.commandNames()).containsExactly("up", "down", "up", "down");
  }

  @Test
  void anInstanceFieldHasOneClusterForEachTest() throws IOException {
    run(InstanceField.class, 2);
    assertThat(launcher.commandNames()).containsExactly("up", "down", "up", "down");
  }

  @Test
  void aSharedClusterOutlivesItsTestClasses() throws IOException {
    extension().shared();
    run(StaticField.class, 2);
    run(InstanceField.class, 2);
    assertThat(launcher.commandNames()).containsExactly("up");
  }

  @Test
  void aClusterOutlivesAClassWhoseSpringContextIsCached() throws IOException {
    run(WithSpring.class, 2);
    run(WithSpring.class, 2);
    assertThat(launcher.commandNames()).containsExactly("up");
  }

  @Test
  void anAddressThatIsRequestedBeforeTheCallbacksStartsTheClusterThatTheTestsUse() throws IOException {
    assertThat(extension().bootstrapServers()).isNotEmpty();
    assertThatThrownBy(() -> extension().withSetting("num.partitions", "2")).hasMessageContaining("already started");
    run(StaticField.class, 2);
    assertThat(launcher.commandNames()).containsExactly("up", "down");
  }
}
