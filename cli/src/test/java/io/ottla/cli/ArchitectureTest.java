package io.ottla.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.ottla.cli", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static final String[] LIBRARIES = {"..cli.terminal", "..cli.security", "..cli.client", "..cli.local"};

  @ArchTest
  static final ArchRule theCliUsesNeitherSpringNorServerCode = noClasses().should().dependOnClassesThat()
      .resideInAnyPackage("org.springframework..", "io.ottla.common..", "io.ottla.broker..", "io.ottla.controller..");

  /** The pattern includes the root package, so no package can depend on the root command. */
  @ArchTest
  static final ArchRule packagesHaveNoCycles = slices().matching("io.ottla.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule sharedPackagesDependOnlyOnLowerLayers = layeredArchitecture()
      .consideringOnlyDependenciesInAnyPackage("io.ottla.cli..")
      .layer("terminal").definedBy("..cli.terminal")
      .layer("security").definedBy("..cli.security")
      .layer("client").definedBy("..cli.client")
      .layer("local").definedBy("..cli.local")
      .layer("command").definedBy("..cli.command")
      .whereLayer("terminal").mayNotAccessAnyLayer()
      .whereLayer("security").mayOnlyAccessLayers("terminal")
      .whereLayer("client").mayOnlyAccessLayers("terminal", "security")
      .whereLayer("local").mayOnlyAccessLayers("terminal", "security", "client")
      .whereLayer("command").mayOnlyAccessLayers("terminal", "security", "client", "local");

  @ArchTest
  static final ArchRule onlyCommandsUsePicocli = noClasses().that().resideInAnyPackage(LIBRARIES).should()
      .dependOnClassesThat().resideInAPackage("picocli..");
}
