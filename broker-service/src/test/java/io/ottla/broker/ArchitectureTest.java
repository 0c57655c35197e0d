package io.ottla.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The broker's rules for single classes and libraries. {@code PackageRulesTest} has the rules between packages. */
@AnalyzeClasses(packages = "io.ottla.broker", importOptions = ArchitectureTest.MainClasses.class)
@ArchTag("always")
final class ArchitectureTest {
  /** The tests of the broker's other modules are on the class path, as directories or as jars. */
  static final class MainClasses implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return Predefined.DO_NOT_INCLUDE_TESTS.includes(location) && !location.contains("-tests.jar");
    }
  }

  /** A failure of the chunk cache or of a mirror's source file must not take a log directory offline. */
  @ArchTest
  static final ArchRule ONLY_STORAGE_OPENS_FILES = noClasses().that()
      .resideOutsideOfPackage("io.ottla.broker.storage..").and()
      .doNotHaveFullyQualifiedName("io.ottla.broker.mirror.source.SourceFiles").and()
      .doNotHaveFullyQualifiedName("io.ottla.broker.remote.read.ChunkFiles").should().dependOnClassesThat()
      .belongToAnyOf(java.nio.channels.FileChannel.class, java.nio.file.Files.class, java.io.RandomAccessFile.class,
          java.io.FileInputStream.class, java.io.FileOutputStream.class);

  @ArchTest
  static final ArchRule STORAGE_DOES_NOT_USE_SPRING = noClasses().that().resideInAPackage("io.ottla.broker.storage..")
      .should().dependOnClassesThat().resideInAPackage("org.springframework..");

  @ArchTest
  static final ArchRule THE_APPLICATION_LAYER_DOES_NOT_DEPEND_ON_HTTP = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.security..", "io.ottla.broker.coordinator..", "io.ottla.broker.records..",
          "io.ottla.broker.group..", "io.ottla.broker.transaction..", "io.ottla.broker.queue..",
          "io.ottla.broker.schema..", "io.ottla.broker.registry..")
      .and().haveNameNotMatching(".*[.](CoordinatorClient|WebhookClient)([$].*)?") // the clients that call out
      .should().dependOnClassesThat().resideInAnyPackage("jakarta.servlet..", "org.springframework.web.servlet..",
          "org.springframework.web.context..", "io.ottla.common.http..");

  /** Otherwise a client could bypass ACLs, quotas, or the ban on writing to internal topics. */
  @ArchTest
  static final ArchRule PROTOCOL_ADAPTERS_REACH_THE_CLUSTER_ONLY_THROUGH_FACADES = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.http.api..", "io.ottla.broker.http.console..", "io.ottla.broker.kafka..")
      .should().dependOnClassesThat()
      .haveNameMatching(
          "io\\.ottla\\..*\\.(\\w*GatewayFactory|(AtomicWrite|Cluster\\w+|Direct|Transaction|\\w*Admin)Gateway"
              + "|PartitionService|(Group|Queue|Transaction|Marker|Controller)Calls|\\w+Coordinators"
              + "|CoordinatorRouter)");

  @ArchTest
  static final ArchRule ADMIN_OPERATIONS_DO_NOT_DEPEND_ON_HTTP = noClasses().that()
      .resideInAPackage("io.ottla.broker.admin..").or().haveNameMatching(".*[.](Group|Queue|Schema)Admin").should()
      .dependOnClassesThat().resideInAnyPackage("jakarta..",
          "org.springframework..", "io.swagger..", "io.ottla.broker.http..", "io.ottla.common.http..");

  /** Without unfiltered metadata, a new route cannot reveal what no admin operation has authorized. */
  @ArchTest
  static final ArchRule V3_ROUTES_READ_METADATA_ONLY_THROUGH_ADMIN_OPERATIONS = noClasses().that()
      .resideInAnyPackage("io.ottla.broker.http.api.v3", "io.ottla.broker.http.api.admin.*",
          "io.ottla.broker.http.api.group.v3")
      .should()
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
  static final ArchRule BROKERS_DO_NOT_KNOW_CONTROLLERS = noClasses().should().dependOnClassesThat()
      .resideInAnyPackage("io.ottla.controller..", "io.ottla.cli..");
}
