package io.ottla.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/** The rooms of the broker and the arrows between them. */
@AnalyzeClasses(packages = "io.ottla.broker", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
  private static final String[] CORES = {"io.ottla.broker.log..", "io.ottla.broker.replica..",
      "io.ottla.broker.state..", "io.ottla.broker.group..", "io.ottla.broker.queue..",
      "io.ottla.broker.security.quota..", "io.ottla.broker.heap.."};

  private static final Set<String> IMPURE_CALLS = Set.of("java.lang.System.nanoTime",
      "java.lang.System.currentTimeMillis", "java.lang.System.getenv", "java.lang.System.getProperty",
      "java.lang.Math.random", "java.util.UUID.randomUUID", "java.time.Instant.now", "java.time.LocalDateTime.now",
      "java.time.Clock.systemUTC", "java.util.Collections.shuffle");

  private static final DescribedPredicate<JavaCall<?>> A_CLOCK_OR_CHANCE = DescribedPredicate.describe(
      "the target is a clock, chance, or the environment",
      call -> IMPURE_CALLS.contains(call.getTargetOwner().getName() + "." + call.getName()));

  @ArchTest
  static final ArchRule CORES_DEPEND_ON_THE_LANGUAGE_AND_COMMON_ONLY = classes().that().resideInAnyPackage(CORES)
      .should().onlyDependOnClassesThat().resideInAnyPackage("java.lang..", "java.util", "java.util.concurrent..",
          "java.util.function", "java.util.stream", "java.util.zip", "java.io", "java.nio", "java.nio.channels",
          "java.nio.charset", "java.time", "org.jspecify..", "org.slf4j..", "org.pcollections..", "com.google.re2j",
          "io.ottla.common..",
          "io.ottla.broker.log..", "io.ottla.broker.replica..", "io.ottla.broker.state..", "io.ottla.broker.group..",
          "io.ottla.broker.queue..", "io.ottla.broker.security.quota..", "io.ottla.broker.heap..")
      .allowEmptyShould(true);

  @ArchTest
  static final ArchRule CORES_HAVE_NO_THREADS_OR_FILES = noClasses().that().resideInAnyPackage(CORES).should()
      .dependOnClassesThat().belongToAnyOf(Thread.class, ThreadLocal.class, ProcessHandle.class, Runtime.class,
          java.util.concurrent.Executor.class, java.util.Timer.class, java.util.Random.class,
          java.util.SplittableRandom.class, java.util.concurrent.ThreadLocalRandom.class, java.time.Clock.class,
          java.io.File.class, java.io.RandomAccessFile.class, java.io.FileInputStream.class,
          java.io.FileOutputStream.class, java.nio.channels.FileChannel.class,
          io.ottla.common.time.MonotonicClock.class, io.ottla.common.random.SecureRandomSource.class)
      .allowEmptyShould(true);

  @ArchTest
  static final ArchRule CORES_ASK_NO_CLOCK_AND_ROLL_NO_DICE = noClasses().that().resideInAnyPackage(CORES).should()
      .callMethodWhere(A_CLOCK_OR_CHANCE).allowEmptyShould(true);

  @ArchTest
  static final ArchRule THE_LOG_DOES_NOT_KNOW_REPLICATION = noClasses().that()
      .resideInAPackage("io.ottla.broker.log..").should().dependOnClassesThat()
      .resideInAPackage("io.ottla.broker.replica..");

  @ArchTest
  static final ArchRule GROUPS_KNOW_NEITHER_LOGS_NOR_REPLICATION = noClasses().that()
      .resideInAPackage("io.ottla.broker.group..").should().dependOnClassesThat()
      .resideInAnyPackage("io.ottla.broker.log..", "io.ottla.broker.replica..");

  @ArchTest
  static final ArchRule LOGS_AND_REPLICATION_DO_NOT_KNOW_GROUPS = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.log..", "io.ottla.broker.replica..").should().dependOnClassesThat()
      .resideInAPackage("io.ottla.broker.group..");

  @ArchTest
  static final ArchRule ONLY_STORAGE_OPENS_FILES = noClasses().that()
      .resideOutsideOfPackage("io.ottla.broker.storage..").should().dependOnClassesThat()
      .belongToAnyOf(java.nio.channels.FileChannel.class, java.nio.file.Files.class, java.io.RandomAccessFile.class,
          java.io.FileInputStream.class, java.io.FileOutputStream.class);

  @ArchTest
  static final ArchRule STORAGE_KNOWS_ONLY_ITS_PORTS = noClasses().that()
      .resideInAPackage("io.ottla.broker.storage..").should().dependOnClassesThat()
      .resideInAnyPackage("io.ottla.broker.replica..", "io.ottla.broker.catalog..", "io.ottla.broker.lifecycle..",
          "io.ottla.broker.runtime..", "io.ottla.broker.gateway..", "io.ottla.broker.http..",
          "io.ottla.broker.metrics..", "io.ottla.broker.boot..", "org.springframework..");

  @ArchTest
  static final ArchRule THE_APPLICATION_LAYER_DOES_NOT_DEPEND_ON_HTTP = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.security..", "io.ottla.broker.gateway..")
      .should().dependOnClassesThat()
      .resideInAnyPackage("jakarta.servlet..", "org.apache.catalina..", "org.apache.coyote..", "org.apache.tomcat..",
          "org.springframework.web.servlet..", "org.springframework.web.context..", "io.ottla.broker.http..",
          "io.ottla.common.http..");

  /** Otherwise a client could bypass ACLs, quotas, or the ban on writing to internal topics. */
  @ArchTest
  static final ArchRule PROTOCOL_ADAPTERS_REACH_THE_CLUSTER_ONLY_THROUGH_CLIENT_GATEWAYS = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.http.api..", "io.ottla.broker.kafka..").should().dependOnClassesThat()
      .haveNameMatching(
          ".*\\.(GatewayFactory|AtomicWriteGateway|Cluster\\w+Gateway|DirectGateway|PartitionService"
              + "|GroupCalls|ControllerCalls)");

  @ArchTest
  static final ArchRule ADMIN_OPERATIONS_DO_NOT_DEPEND_ON_HTTP = noClasses().that()
      .resideInAPackage("io.ottla.broker.admin..").should().dependOnClassesThat().resideInAnyPackage("jakarta..",
          "org.springframework..", "io.swagger..", "io.ottla.broker.http..", "io.ottla.common.http..");

  /** Without unfiltered metadata, a new route cannot reveal what no admin operation has authorized. */
  @ArchTest
  static final ArchRule V3_ROUTES_READ_METADATA_ONLY_THROUGH_ADMIN_OPERATIONS = noClasses().that()
      .resideInAPackage("io.ottla.broker.http.api.v3..").and().resideOutsideOfPackage("..v3.produce..").should()
      .dependOnClassesThat()
      .haveNameMatching(".*[.](BrokerView|MetadataImage|AuthorizedAdmin|AdminGateway|Access|HttpServletRequest)");

  @ArchTest
  static final ArchRule ADMISSION_CONTROL_KNOWS_NO_PROTOCOL = classes().that()
      .resideInAPackage("io.ottla.broker.admission..")
      .should().onlyDependOnClassesThat().resideInAnyPackage("java.lang..", "java.util..", "org.jspecify..",
          "io.ottla.common.error..", "io.ottla.common.memory..", "io.ottla.common.security..", "io.ottla.common.time..",
          "io.ottla.broker.heap..", "io.ottla.broker.admission..");

  @ArchTest
  static final ArchRule TOMCAT_IS_USED_ONLY_THROUGH_ITS_PACKAGE_IN_COMMON = noClasses().should().dependOnClassesThat()
      .resideInAnyPackage("org.apache.catalina..", "org.apache.coyote..", "org.apache.tomcat..");

  @ArchTest
  static final ArchRule NOBODY_KNOWS_BOOT = noClasses().that().resideOutsideOfPackage("io.ottla.broker.boot..").should()
      .dependOnClassesThat().resideInAPackage("io.ottla.broker.boot..");

  @ArchTest
  static final ArchRule BROKERS_DO_NOT_KNOW_CONTROLLERS = noClasses().should().dependOnClassesThat()
      .resideInAnyPackage("io.ottla.controller..", "io.ottla.cli..");
}
