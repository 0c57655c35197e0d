package io.ottla.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** A broker whose image lags behind the controller's until it catches up. */
class AuthorizedRegistryTest {
  private final LaggingCluster cluster = new LaggingCluster();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final HeapAccount account = HeapAccount.fixed(20_000);
  private final MemoryBudget requests = new MemoryBudget(16 << 20);
  private final RegisteredSchemas schemas = new RegisteredSchemas(cluster, account, requests, meters);
  private final RegistryFacade facade = cluster.facade(schemas, meters);
  private final RequestContext context = LaggingCluster.anonymous();
  private final AuthorizedRegistry registry = facade.forClient(context);

  private static void assertFails(ErrorCode code, Runnable call) {
    assertThatThrownBy(call::run).isInstanceOfSatisfying(OttlaException.class,
        failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private SubjectSchema register(String subject, String text) {
    return registry.registerText(subject, SchemaType.AVRO, text, _ -> {});
  }

  @Test
  void afterAConflictTheSchemaIsCheckedAgainstTheNewVersion() {
    cluster.registerElsewhere("s", "\"int\"");
    assertThat(register("s", "\"long\"").version()).isEqualTo(2);

    cluster.registerElsewhere("s", "\"double\"");
    assertFails(ErrorCode.INCOMPATIBLE_SCHEMA, () -> register("s", "\"float\""));
    assertThat(meters.get("ottla.registry.conflicts").counter().count()).isEqualTo(2);
  }

  @Test
  void anOutdatedConfigRejectsNoSchema() {
    register("s", "\"int\"");
    cluster.commit(new AlterRegistryConfigRequest("s", new RegistryConfig(CompatibilityLevel.NONE, null, null)));

    assertThat(register("s", "\"string\"").version()).isEqualTo(2);
  }

  @Test
  void anIdIsUnknownOnlyAfterCatchingUp() {
    cluster.registerElsewhere("s", "\"int\"");
    assertThat(schemas.known(1)).isNull();

    cluster.reachable = false;
    assertFails(ErrorCode.CONTROLLER_NOT_AVAILABLE, () -> schemas.find(1));
    cluster.reachable = true;
    assertThat(schemas.find(1)).isNotNull().isSameAs(schemas.known(1));
    assertThat(schemas.find(2)).isNull();

    cluster.reachable = false;
    assertThat(register("s", "{\"type\":\"int\"}").schema().id()).isEqualTo(1);
  }

  @Test
  void aTextThatAnotherReleasePrintedIsFoundAndKeepsItsId() {
    cluster.registerElsewhere("s", "{\"type\": \"int\"}");

    assertThat(registry.lookUp("s", Submission.of(SchemaType.AVRO, "\"int\""), false).version().id()).isEqualTo(1);
    facade.admin(context).delete("s", null, false);
    assertThat(register("s", "\"int\"").schema().id()).isEqualTo(1);
  }

  @Test
  void anIdThatAnImportReusesIsParsedAgain() {
    register("s", "\"int\"");
    RegistryAdmin admin = facade.admin(context);
    admin.delete("s", null, false);
    admin.delete("s", null, true);
    admin.setMode(null, RegistryMode.IMPORT, false);
    registry.register("s", new Submission(Submission.of(SchemaType.AVRO, "\"string\"").content(), null, 1, 1, null,
        false));

    assertThat(registry.resolve(1).parsed().canonicalText()).isEqualTo("\"string\"");
  }

  @Test
  void theCacheStaysWithinItsShareOfTheHeap() {
    for (int size = 1; size <= 200; size++) {
      register("s" + size, "{\"type\":\"fixed\",\"name\":\"F\",\"size\":" + size + "}");
    }

    assertThat(account.used()).isBetween(1L, account.limit());
    double before = parses();
    assertThat(schemas.known(1)).isNotNull();
    assertThat(parses()).isEqualTo(before + 1);
  }

  @Test
  void parsingNeedsMemoryFromTheBudgetForRequestsAndReturnsIt() {
    cluster.registerElsewhere("s", documented(10_000));
    try (HeldMemory other = requests.open(MemoryUse.READ)) {
      other.hold(other.available());

      assertFails(ErrorCode.BUSY, () -> schemas.find(1));
      assertFails(ErrorCode.BUSY, () -> register("s", documented(10_001)));
    }
    assertThat(schemas.find(1)).isNotNull();
    assertThat(register("s", documented(10_001)).version()).isEqualTo(2);
    assertFails(ErrorCode.INCOMPATIBLE_SCHEMA, () -> register("s", "\"int\""));
    assertThat(requests.used(MemoryUse.PRODUCE)).isZero();
  }

  @Test
  void aParsedSchemaStaysChargedWhileItsRegistrationWaits() {
    AtomicLong charged = new AtomicLong();
    cluster.onRequest = () -> charged.set(requests.used(MemoryUse.PRODUCE));
    register("s", documented(10_000));

    assertThat(charged.get()).isGreaterThan(10_000);
  }

  @Test
  void oversizedMetadataIsNotSentToTheController() {
    AtomicLong sent = new AtomicLong();
    cluster.onRequest = sent::incrementAndGet;
    // The second value is within the limit, but its JSON escapes exceed an entry of the metadata log.
    for (String metadata : List.of("x".repeat(2 << 20), "\1".repeat(900_000))) {
      SchemaContent content = new SchemaContent(SchemaType.AVRO, "\"int\"", List.of(), metadata);
      assertFails(ErrorCode.SCHEMA_TOO_LARGE,
          () -> registry.register("s", new Submission(content, null, null, null, null, false)));
    }

    assertThat(sent).hasValue(0);
  }

  @Test
  void aSchemaThatCouldExhaustASmallHeapIsNotParsed() {
    assertFails(ErrorCode.SCHEMA_TOO_LARGE, () -> register("s", documented(100_000)));

    cluster.registerElsewhere("s", documented(100_000));
    assertThatThrownBy(() -> schemas.find(1)).hasMessageContaining("Raise the heap");
  }

  @Test
  void aVersionWithANewFieldIsRegisteredWithoutParsingTheOlderVersions() {
    IntFunction<String> record = n -> "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"f" + n
        + "\",\"type\":\"int\",\"default\":0}]}";
    for (int n = 0; n < 50; n++) {
      cluster.registerElsewhere("s", " " + record.apply(n));
    }
    schemas.catchUp();

    assertThat(registry.register("s", Submission.of(SchemaType.AVRO, record.apply(50))).version().id()).isEqualTo(51);
    assertThat(parses()).isEqualTo(1);
    assertThat(register("s", record.apply(7)).version()).isEqualTo(8);
  }

  private static String documented(int characters) {
    return "{\"type\":\"fixed\",\"name\":\"F\",\"doc\":\"" + "x".repeat(characters) + "\",\"size\":1}";
  }

  private double parses() {
    return meters.get("ottla.registry.cache.misses").counter().count();
  }

  @Test
  void aDirectReferenceWinsOverATransitiveOneWithTheSameName() {
    String inner = "{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[\"A\"]}";
    register("e", inner);
    register("e", inner.replace("\"A\"", "\"A\",\"B\""));
    registry.register("r", Submission.of(SchemaType.AVRO,
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"e\",\"type\":\"E\"}]}",
        new SchemaReference("E", "e", 1)));

    SchemaSource source = SchemaSource.of(schemas.image(), Submission.of(SchemaType.AVRO, "[\"R\",\"E\"]",
        new SchemaReference("R", "r", 1), new SchemaReference("E", "e", 2)).content());
    assertThat(source.references().keySet()).containsExactly("E", "R");
    assertThat(source.references().get("E")).contains("\"B\"");
  }
}
