package io.ottla.standalone;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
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
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces the package tables of ARCHITECTURE.md by reading them, so that the page and the code cannot diverge. */
@Tag("always")
class PackageRulesTest {
  private static final String BROKER = "io.ottla.broker.";
  /** The first two cells of a row. Only the broker's tables have a third, and their second lists what may be used. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| ((?:`[a-z0-9.]+`(?:, )?)+)( \\(pure\\))? \\|([^|\\n]*)\\|(.*\\|)?$");
  private static final Pattern NAME = Pattern.compile("[a-z0-9.]+");
  private static final List<String> FEATURES =
      List.of("records", "group", "transaction", "queue", "registry", "schema", "admin");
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
  /** The documented packages, in the order of the page. */
  private static final Map<String, Row> PACKAGES = documentedPackages();

  /** @param mayUse the prefixes of the names of the broker's classes that the package may use */
  private record Row(boolean pure, List<String> mayUse) {}

  private static Map<String, Row> documentedPackages() {
    Map<String, Row> packages = new LinkedHashMap<>();
    try {
      ROW.matcher(Files.readString(Path.of(System.getProperty("ottla.root"), "ARCHITECTURE.md"))).results()
          .filter(row -> !row.group(1).startsWith("`cli.")).forEach(row -> {
            boolean ofBroker = row.group(4) != null;
            List<String> mayUse =
                ofBroker ? names(row.group(3)).flatMap(PackageRulesTest::prefixes).toList() : List.of();
            names(row.group(1)).forEach(
                name -> packages.put((ofBroker ? BROKER : "io.ottla.") + name, new Row(row.group(2) != null, mayUse)));
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packages;
  }

  private static Stream<String> names(String cell) {
    return NAME.matcher(cell).results().map(MatchResult::group);
  }

  private static Stream<String> prefixes(String name) {
    return switch (name) {
      case "all" -> Stream.of(BROKER);
      case "features" -> FEATURES.stream().flatMap(PackageRulesTest::prefixes);
      default -> Stream.of(BROKER + name + ".");
    };
  }

  /** Returns the most specific documented package that contains the class, or an empty string. */
  private static String rowOf(JavaClass type) {
    String name = type.getBaseComponentType().getName();
    return PACKAGES.keySet().stream().filter(row -> name.startsWith(row + "."))
        .max(Comparator.comparingInt(String::length)).orElse("");
  }

  private static DescribedPredicate<JavaClass> pure() {
    return DescribedPredicate.describe("are in a pure package", type -> rulesOf(type).pure());
  }

  private static Row rulesOf(JavaClass type) {
    return PACKAGES.getOrDefault(rowOf(type), new Row(false, List.of()));
  }

  /** Returns the uses of documented packages that a rule forbids. The rule gets the user and the used class. */
  private static Stream<String> violations(BiPredicate<JavaClass, JavaClass> forbids) {
    return CLASSES.stream().filter(type -> !rowOf(type).isEmpty())
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> forbids.test(use.getOriginClass(), use.getTargetClass().getBaseComponentType()))
        .map(use -> use.getOriginClass().getName() + " -> " + use.getTargetClass().getName()).distinct();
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
  void theBrokersPurePackagesUseOnlyTheLanguageAndAFewLibraries() {
    DescribedPredicate<JavaClass> allowed = resideInAnyPackage("java.lang..", "java.util", "java.util.concurrent..",
        "java.util.function", "java.util.stream", "java.util.zip", "java.io", "java.nio", "java.nio.channels",
        "java.nio.charset", "java.math", "java.time", "org.jspecify..", "org.slf4j..", "org.pcollections..",
        "com.google.re2j", "com.fasterxml.jackson.annotation", "io.ottla..");
    // Clients' patterns need RE2/J. The filter parser has only constant patterns.
    classes().that(pure()).and().resideInAPackage(BROKER + ".").and().doNotHaveSimpleName("FilterParser").should()
        .onlyDependOnClassesThat(allowed).check(CLASSES);
  }

  @Test
  void aSharedOrControllerPackageUsesOnlyThePackagesAboveIt() {
    List<String> order = List.copyOf(PACKAGES.keySet());
    assertThat(violations((user, used) -> !user.getName().startsWith(BROKER)
        && (used.getName().startsWith(BROKER) || order.indexOf(rowOf(used)) > order.indexOf(rowOf(user))))).isEmpty();
  }

  @Test
  void aBrokerPackageUsesOnlyWhatItsRowNames() {
    assertThat(violations((user, used) -> user.getName().startsWith(BROKER) && used.getName().startsWith(BROKER)
        && !used.getName().startsWith(rowOf(user) + ".")
        && rulesOf(user).mayUse().stream().noneMatch(used.getName()::startsWith))).isEmpty();
  }

  @Test
  void theBrokersPackagesHaveNoCycles() {
    slices().matching(BROKER + "(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void theLogsInternalsAreHiddenFromOtherPackages() {
    noClasses().that().resideOutsideOfPackage("io.ottla.broker.log..").should().dependOnClassesThat()
        .resideInAnyPackage("io.ottla.broker.log.segment..", "io.ottla.broker.log.journal..").check(CLASSES);
  }

  @Test
  void onlyTheKafkaListenerAndTheClientOfMirrorsUseKafkasClasses() {
    noClasses().that().resideOutsideOfPackages("io.ottla.broker.kafka..", "io.ottla.broker.mirror.source..").should()
        .dependOnClassesThat().resideInAPackage("org.apache.kafka..").check(CLASSES);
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
