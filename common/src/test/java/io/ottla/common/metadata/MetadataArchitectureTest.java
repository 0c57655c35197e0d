package io.ottla.common.metadata;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.ottla.formats.security.Digests;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Random;
import java.util.Timer;
import java.util.UUID;
import java.util.zip.CRC32C;

/** The metadata core decides nothing by time, chance or place: equal entries give equal images on every node. */
@AnalyzeClasses(packages = "io.ottla.common.metadata", importOptions = ImportOption.DoNotIncludeTests.class)
class MetadataArchitectureTest {

  /** The listed classes only convert text. The rest of their packages has clocks and sockets. */
  @ArchTest
  static final ArchRule dependsOnLittle = classes().should().onlyDependOnClassesThat(resideInAnyPackage("java.lang..",
      "java.util", "java.util.function", "java.util.stream", "java.io", "java.math", "java.nio", "java.nio.charset",
      "java.security", "org.jspecify..", "org.pcollections..", "com.fasterxml.jackson.annotation", "tools.jackson..",
      "io.ottla.formats.json", "io.ottla.common.id",
      "io.ottla.common.metadata..", "io.ottla.common.security", "io.ottla.common.text")
      .or(belongToAnyOf(Duration.class, DateTimeParseException.class, URLEncoder.class, URLDecoder.class,
          Digests.class, CRC32C.class)));

  @ArchTest
  static final ArchRule touchesNoClockChanceOrThread = noClasses().should().dependOnClassesThat()
      .belongToAnyOf(Thread.class, Random.class, Timer.class).orShould()
      .callMethod(System.class, "nanoTime").orShould().callMethod(System.class, "currentTimeMillis").orShould()
      .callMethod(Math.class, "random").orShould().callMethod(UUID.class, "randomUUID");

  @ArchTest
  static final ArchRule onlyTheCodecKnowsJson = classes().that().resideOutsideOfPackage("..metadata.json").should()
      .onlyDependOnClassesThat().resideOutsideOfPackages("com.fasterxml..", "tools.jackson..");

  @ArchTest
  static final ArchRule settingsKnowNoImage = noClasses().that().resideInAPackage("..metadata.settings").should()
      .dependOnClassesThat().resideInAPackage("io.ottla.common.metadata");

  @ArchTest
  static final ArchRule onlyApplyingMakesImages = noClasses().that()
      .doNotHaveFullyQualifiedName("io.ottla.common.metadata.EntryApplication").and()
      .doNotHaveFullyQualifiedName("io.ottla.common.metadata.ImageBuilder").and()
      .doNotHaveFullyQualifiedName("io.ottla.common.metadata.MetadataImage").should()
      .callConstructorWhere(target(owner(assignableTo(MetadataImage.class))));
}
