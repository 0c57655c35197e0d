package io.ottla.standalone;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Enforces the package tables of ARCHITECTURE.md by reading them, so that the page and the code cannot diverge. */
class PackageRulesTest {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `((?:formats|common|controller|broker)[a-z.]*)`( "
      + "\\(pure\\))? \\|");
  private static final Pattern IMPURE_TYPE = Pattern.compile("java\\.lang\\.(Thread|ThreadLocal|Process\\w*|Runtime)"
      + "|java\\.util\\.(Timer|Random|SplittableRandom)|java\\.util\\.concurrent\\.(\\w*Executor\\w*|ThreadLocalRandom)"
      + "|java\\.io\\.(File|File(In|Out)putStream|RandomAccessFile)|java\\.nio\\.file\\.Files|java\\.time\\.Clock"
      + "|java\\.nio\\.channels\\.(File|Socket|ServerSocket)Channel|java\\.net\\.(\\w*Socket|URL|http\\..*)"
      + "|java\\.security\\.SecureRandom|(org\\.springframework|jakarta\\.servlet|reactor)\\..*"
      + "|io\\.ottla\\.common\\.(time\\.MonotonicClock|random\\.SecureRandomSource)");
  private static final Set<String> IMPURE_METHODS = Set.of("System.nanoTime", "System.currentTimeMillis",
      "System.getenv", "System.getProperty", "Math.random", "UUID.randomUUID", "Instant.now", "LocalDateTime.now",
      "Collections.shuffle");
  private static final JavaClasses CLASSES = new ClassFileImporter()
      .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.ottla");
  /** Whether each documented package is pure, in the order of the page. */
  private static final Map<String, Boolean> PACKAGES = documentedPackages();

  private static Map<String, Boolean> documentedPackages() {
    Map<String, Boolean> packages = new LinkedHashMap<>();
    try {
      ROW.matcher(Files.readString(Path.of(System.getProperty("ottla.root"), "ARCHITECTURE.md"))).results()
          .forEach(row -> packages.put("io.ottla." + row.group(1), row.group(2) != null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packages;
  }

  /** Returns the most specific documented package that contains the class, or an empty string. */
  private static String rowOf(JavaClass type) {
    String name = type.getBaseComponentType().getName();
    return PACKAGES.keySet().stream().filter(row -> name.startsWith(row + "."))
        .max(Comparator.comparingInt(String::length)).orElse("");
  }

  private static DescribedPredicate<JavaClass> pure() {
    return DescribedPredicate.describe("are in a pure package", type -> PACKAGES.getOrDefault(rowOf(type), false));
  }

  @Test
  void theTablesListExactlyThePackagesThatExist() {
    assertThat(CLASSES.stream().filter(type -> !type.getPackageName().equals("io.ottla.standalone"))
        .filter(type -> !type.getSimpleName().equals("package-info"))
        .map(type -> rowOf(type).isEmpty() ? type.getPackageName() : rowOf(type)).distinct())
        .containsExactlyInAnyOrderElementsOf(PACKAGES.keySet());
  }

  @Test
  void purePackagesUseNoThreadsClocksRandomnessFilesOrSockets() {
    noClasses().that(pure()).should()
        .dependOnClassesThat(
            DescribedPredicate.describe("are impure", type -> IMPURE_TYPE.matcher(type.getName()).matches()))
        .orShould().accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe("the target is impure",
            access -> IMPURE_METHODS.contains(access.getTargetOwner().getSimpleName() + "." + access.getName())))
        .check(CLASSES);
  }

  @Test
  void aPackageDependsOnlyOnThePackagesAboveIt() {
    List<String> order = List.copyOf(PACKAGES.keySet());
    assertThat(CLASSES.stream().filter(type -> !rowOf(type).isEmpty())
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> order.indexOf(rowOf(use.getTargetClass())) > order.indexOf(rowOf(use.getOriginClass())))
        .map(use -> use.getOriginClass().getName() + " -> " + use.getTargetClass().getName()).distinct()).isEmpty();
  }

  @Test
  void theLogsInternalsAreHiddenFromOtherPackages() {
    noClasses().that().resideOutsideOfPackage("io.ottla.broker.log..").should().dependOnClassesThat()
        .resideInAnyPackage("io.ottla.broker.log.segment..", "io.ottla.broker.log.journal..").check(CLASSES);
  }

  @Test
  void onlyTheKafkaListenerUsesKafkasClasses() {
    noClasses().that().resideOutsideOfPackage("io.ottla.broker.kafka..").should().dependOnClassesThat()
        .resideInAPackage("org.apache.kafka..").check(CLASSES);
  }

  @Test
  void theClientProtocolsReachPartitionsOnlyThroughTheApplicationLayer() {
    noClasses().that()
        .resideInAnyPackage("io.ottla.broker.http.api..", "io.ottla.broker.kafka..", "io.ottla.broker.admin..").should()
        .dependOnClassesThat().haveNameMatching("io\\.ottla\\.broker\\.(log\\..*|replica\\..*|storage\\..*"
            + "|partition\\.(PartitionService|Partition)|runtime\\.ReplicaManager)")
        .check(CLASSES);
  }
}
