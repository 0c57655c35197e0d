package io.ottla.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegisterSchemaResponse;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.sim.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A workload in which every broker registers schemas against its own, possibly stale metadata, while the active
 * controller is killed repeatedly. The subjects {@code kept-N} only grow. The subject {@code churn} is also deleted.
 */
final class Registrations {
  private static final long MS = 1_000;
  private static final long TIMEOUT_MS = 200;
  private static final String CHURN = "churn";

  private final SimCluster cluster;
  private final SeededRandom random;
  private final List<Returned> returned = new ArrayList<>();
  /** For each registration, the highest version of its subject against which a broker has checked it. */
  private final Set<Checked> checked = new HashSet<>();
  private int sent;
  private int conflicts;
  private int kills;

  private record Returned(RegisterSchemaRequest request, RegisterSchemaResponse response) {}

  private record Checked(String subject, SchemaContent content, int predecessor) {}

  Registrations(SimCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  void begin() {
    cluster.brokers().forEach(broker -> repeat(20, 120, () -> broker.act(() -> send(broker))));
    cluster.scheduler().after(SimCluster.WARM_UP_MS * MS, () -> repeat(600, 1_500, this::killActiveController));
  }

  private void repeat(long minMs, long maxMs, Runnable action) {
    cluster.scheduler().after(random.between(minMs, maxMs) * MS, () -> {
      if (!cluster.healed()) {
        action.run();
        repeat(minMs, maxMs, action);
      }
    });
  }

  private void killActiveController() {
    SimController node = cluster.activeOr(0);
    if (SimCluster.isActive(node)) {
      kills++;
      node.crash(random.chance(0.5));
      cluster.restartSoon(node);
    }
  }

  private void send(SimBroker broker) {
    String subject = random.oneOf("kept-1", "kept-2", CHURN);
    if (subject.equals(CHURN) && random.chance(0.4)) {
      call(broker, new DeleteSubjectRequest(CHURN, null, random.chance(0.5)), _ -> {});
      return;
    }
    // Concurrent requests often have the same text, in the same subject or in another.
    SchemaContent content = new SchemaContent(SchemaType.AVRO, "s" + (sent++ / 4 + random.nextInt(3)), List.of(), null);
    RegistryImage seen = broker.image().registry();
    RegisterSchemaRequest request = new RegisterSchemaRequest(subject, content, seen.revisions(subject, List.of()));
    checked.add(new Checked(subject, content, seen.latest(subject).map(SubjectVersion::version).orElse(0)));
    call(broker, request, response -> returned.add(new Returned(request, response)));
  }

  private <R extends AdminResponse> void call(SimBroker from, RegistryRequest<R> request, Consumer<R> accepted) {
    SimController to = cluster.activeOr(random.nextInt(cluster.controllers().size()));
    Consumer<@Nullable Answer<R>> handler = answer -> {
      if (answer != null && answer.error() == null) {
        accepted.accept(answer.value());
      } else if (answer != null && answer.code() == ErrorCode.INVALID_UPDATE_VERSION) {
        conflicts++;
      }
    };
    cluster.calls().<Answer<R>>call(from, to, TIMEOUT_MS,
        reply -> Requests.answer(reply, () -> to.controller().administer(request), Function.identity()), handler,
        answer -> handler.accept(answer));
  }

  /** Checks all responses against each other, and against the metadata of the healed cluster. */
  void check() {
    Map<Integer, SchemaContent> byId = new HashMap<>();
    RegistryImage committed = cluster.truth().newest().registry();
    for (Returned one : returned) {
      RegisterSchemaRequest request = one.request();
      RegisterSchemaResponse response = one.response();
      assertThat(byId.computeIfAbsent(response.id(), _ -> request.content()).text()).as("id %s", response.id())
          .isEqualTo(request.content().text());
      if (!request.subject().equals(CHURN)) {
        assertStored(committed, request, response);
        cluster.brokers().stream().map(SimBroker::image).filter(image -> image.index() >= response.metadataIndex())
            .forEach(image -> assertStored(image.registry(), request, response));
      }
    }
    assertThat(committed.schemas().values().stream().map(StoredSchema::text)).doesNotHaveDuplicates();
    for (Subject subject : committed.subjects().tailMap("kept", true).values()) {
      for (SubjectVersion version : subject.versions().values()) {
        SchemaContent content = committed.schema(version.id()).orElseThrow().content();
        assertThat(checked.contains(new Checked(subject.name(), content, version.version() - 1)))
            .as("%s was checked against its predecessor", version).isTrue();
      }
    }
  }

  private static void assertStored(RegistryImage registry, RegisterSchemaRequest request,
      RegisterSchemaResponse response) {
    assertThat(registry.schema(response.id()).map(StoredSchema::content)).contains(request.content());
    assertThat(registry.version(request.subject(), response.version()).map(SubjectVersion::id)).contains(response.id());
  }

  int returned() {
    return returned.size();
  }

  int conflicts() {
    return conflicts;
  }

  int kills() {
    return kills;
  }
}
