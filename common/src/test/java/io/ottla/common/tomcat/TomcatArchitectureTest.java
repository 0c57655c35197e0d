package io.ottla.common.tomcat;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** An upgrade of Tomcat must affect only one package. */
@AnalyzeClasses(packages = "io.ottla.common", importOptions = ImportOption.DoNotIncludeTests.class)
final class TomcatArchitectureTest {
  @ArchTest
  static final ArchRule ONLY_ONE_PACKAGE_USES_TOMCAT =
      noClasses().that().resideOutsideOfPackage("io.ottla.common.tomcat")
          .should().dependOnClassesThat()
          .resideInAnyPackage("org.apache.catalina..", "org.apache.coyote..", "org.apache.tomcat..");
}
