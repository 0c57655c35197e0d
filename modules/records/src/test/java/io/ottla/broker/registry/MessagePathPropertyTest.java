package io.ottla.broker.registry;

import static io.ottla.broker.registry.ProtobufClients.javaPaths;
import static io.ottla.broker.registry.ProtobufClients.javaText;
import static io.ottla.broker.registry.ProtobufClients.pythonPaths;
import static io.ottla.broker.registry.RegistryFixture.SUBJECT;
import static io.ottla.broker.registry.RegistryFixture.protobuf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.Submission.Origin;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.seeds.SeedRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks lookups and message paths of random Protobuf files against {@link ProtobufClients}. */
class MessagePathPropertyTest {
  private static final SeedRange SEEDS = SeedRange.configured().times(4);

  /** A producer's request, and the path that the producer writes for each message. */
  private record Producer(Submission request, Map<String, List<Integer>> paths) {}

  @Tag("simulation")
  @Test
  void producersShareAnIdExactlyIfTheirPathsAreEqualAndEveryConsumerReadsTheirMessages() {
    AtomicInteger disagreements = new AtomicInteger();
    SEEDS.forEach(seed -> {
      RegistryFixture registry = new RegistryFixture();
      Map<Map<String, List<Integer>>, Integer> ids = new HashMap<>();
      for (Producer producer : producers(seed)) {
        assertThat(registry.lookUp(producer.request())).isEqualTo(ids.getOrDefault(producer.paths(), 0));
        StoredSchema stored = registry.register(producer.request());
        ids.putIfAbsent(producer.paths(), ids.size() + 1);

        assertThat(ids).containsEntry(producer.paths(), stored.id());
        assertAllRead(registry, stored, producer.paths());
      }
      disagreements.addAndGet(ids.size() - 1);
    }, seeds -> assertThat(disagreements.get()).isBetween(seeds / 5, seeds - 1));
  }

  @Tag("simulation")
  @Test
  void anImportAndALaterRestoreKeepThePathsOfAnotherRegistry() {
    SEEDS.forEach(seed -> {
      RandomProtoFile file = new RandomProtoFile(seed);
      for (String text : List.of(javaText(file.source()), javaText(file.withEntries()))) {
        RegistryFixture registry = new RegistryFixture().countMapEntries(seed % 2 == 1);
        StoredSchema stored = registry.copy(7, text, Origin.OTHER);

        assertAllRead(registry, stored, javaPaths(text, false));
        assertThat(registry.copy(7, text, Origin.OTHER)).isEqualTo(stored);
        assertRestores(stored, javaPaths(text, false));
      }
    });
  }

  @Tag("simulation")
  @Test
  void anIdOfVersion03KeepsItsPathsAndItsProducers() {
    SEEDS.forEach(seed -> {
      Map<String, List<Integer>> paths = pythonPaths(new RandomProtoFile(seed).descriptor());
      List<Producer> producers = producers(seed);
      RegistryFixture registry = new RegistryFixture();
      StoredSchema stored = registry.storeCompiled(producers.getFirst().request());
      assertThat(stored.text()).doesNotContain("map_entry");
      assertFetchedFormsAreFound(registry, stored);

      registry.countMapEntries(seed % 2 == 0);
      for (Producer producer : producers) {
        assertThat(registry.lookUp(producer.request())).isEqualTo(stored.id());
        assertThat(registry.register(producer.request())).isEqualTo(stored);
      }
      assertBrokerAndPythonRead(registry.parsed(stored), paths);
      assertFetchedFormsAreFound(registry, stored);
      assertRestores(stored, paths);

      registry.countMapEntries(false).admin.delete(SUBJECT, null, false);
      assertAllRead(registry, registry.register(producers.getLast().request()), producers.getLast().paths());
    });
  }

  @Tag("simulation")
  @Test
  void generatedCodeCanUseARegisteredFileIfMapEntriesCount() {
    SEEDS.forEach(seed -> {
      RandomProtoFile file = new RandomProtoFile(seed);
      RegistryFixture registry = new RegistryFixture().countMapEntries(true);
      StoredSchema stored = registry.register(protobuf(file.source(), false));
      assertThat(registry.warnings).isEmpty();
      assertGeneratedCodeWorks(registry, stored, file);
      assertRestores(stored, pythonPaths(file.descriptor()));

      String java = javaText(file.withEntries());
      StoredSchema normalized = registry.register(protobuf(java, true));
      assertThat(javaPaths(normalized.text(), false)).isEqualTo(javaPaths(java, true));
      assertBrokerAndPythonRead(registry.parsed(normalized), javaPaths(java, true));
      assertThat(registry.lookUp(protobuf(file.source(), false))).isEqualTo(stored.id());
      assertThat(registry.register(protobuf(file.source(), false))).isEqualTo(stored);

      assertGeneratedCodeWorks(registry.countMapEntries(false), stored, file);
    });
  }

  @Tag("simulation")
  @Test
  void aRegistrationWarnsExactlyIfGeneratedCodeHasOtherPathsAndTheSettingIsARemedy() {
    SEEDS.forEach(seed -> {
      RandomProtoFile file = new RandomProtoFile(seed);
      Map<String, List<Integer>> declared = javaPaths(file.source(), false);
      RegistryFixture registry = new RegistryFixture();
      for (boolean counts : List.of(false, true)) {
        StoredSchema stored = registry.countMapEntries(counts).register(protobuf(file.source(), false));
        assertThat(stored.id()).isEqualTo(1);
        assertThat(registry.warnings).hasSize(declared.equals(pythonPaths(file.descriptor())) ? 0 : 1);
        assertAllRead(registry, stored, declared);
      }

      registry.admin.delete(SUBJECT, null, false);
      assertGeneratedCodeWorks(registry, registry.register(protobuf(file.source(), false)), file);
    });
  }

  private static void assertGeneratedCodeWorks(RegistryFixture registry, StoredSchema stored, RandomProtoFile file)
      throws IOException {
    // With auto.register.schemas=false, Python and Java look up their own forms.
    for (String form : List.of(file.descriptor(), javaText(file.withEntries()))) {
      assertThat(registry.lookUp(protobuf(form, false))).as(form).isEqualTo(stored.id());
    }
    // With use.latest.version, Python writes the paths of its own descriptor.
    assertAllRead(registry, stored, pythonPaths(file.descriptor()));
  }

  private static List<Producer> producers(long seed) throws IOException {
    RandomProtoFile file = new RandomProtoFile(seed);
    List<Producer> producers = new ArrayList<>();
    for (boolean normalize : List.of(false, true)) {
      producers.add(new Producer(protobuf(file.descriptor(), normalize), pythonPaths(file.descriptor())));
      for (String text : List.of(file.source(), javaText(file.withEntries()))) {
        producers.add(new Producer(protobuf(text, normalize), javaPaths(text, normalize)));
      }
    }
    Collections.shuffle(producers, new Random(seed));
    return producers;
  }

  private static void assertRestores(StoredSchema stored, Map<String, List<Integer>> paths) throws IOException {
    RegistryFixture target = new RegistryFixture().countMapEntries(stored.text().length() % 2 == 0);
    StoredSchema restored = target.copy(stored.id(), stored.text(), Origin.OTTLA);
    assertThat(restored.text()).isEqualTo(stored.text());
    assertBrokerAndPythonRead(target.parsed(restored), paths);
  }

  private static void assertAllRead(RegistryFixture registry, StoredSchema stored, Map<String, List<Integer>> paths)
      throws IOException {
    assertThat(javaPaths(stored.text(), false)).as(stored.text()).isEqualTo(paths);
    assertBrokerAndPythonRead(registry.parsed(stored), paths);
    assertFetchedFormsAreFound(registry, stored);
    RegistryFixture target = new RegistryFixture();
    assertBrokerAndPythonRead(target.parsed(target.copy(99, stored.text(), null)), paths);
  }

  private static void assertBrokerAndPythonRead(ParsedSchema schema, Map<String, List<Integer>> paths)
      throws IOException {
    assertThat(pythonPaths(schema.serializedText())).isEqualTo(paths);
    paths.forEach((name, path) -> {
      assertThat(schema.messagePath(name)).as(name).isEqualTo(path);
      assertThat(schema.codec(path).recordName()).isEqualTo(name);
    });
  }

  private static void assertFetchedFormsAreFound(RegistryFixture registry, StoredSchema stored) {
    for (String text : List.of(stored.text(), javaText(stored.text()), registry.parsed(stored).serializedText())) {
      assertThat(registry.lookUp(protobuf(text, false))).as(text).isEqualTo(stored.id());
    }
  }
}
