package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemasImportTest {
  private final FakeRegistry source;
  private final FakeRegistry target;
  @TempDir
  private Path home;
  private Map<String, String> environment = Map.of();

  SchemasImportTest() throws IOException {
    source = new FakeRegistry();
    target = new FakeRegistry();
  }

  /** Neither the names nor the ids are in the order of the references, and a deleted version refers to another. */
  @BeforeEach
  void fillTheSource() {
    source.add("a-value", 1, 3, "a 1", "old").put("deleted", true);
    source.add("a-value", 4, 20, "a 2", "shop/money.proto");
    source.add("old", 1, 9, "o").put("deleted", true);
    source.add("shop/money.proto", 1, 7, "m");
    source.levels.putAll(Map.of("", "FULL", "a-value", "NONE"));
    source.modes.put("", "READONLY");
    source.isOttla = false;
    source.nextId = 25;
  }

  @AfterEach
  void stop() {
    source.close();
    target.close();
  }

  private Outcome run(String... options) {
    return new Cli(home).environment(environment).run(Stream
        .concat(Stream.of("schemas", "import", "--from", source.url(), "--server", target.url()), Stream.of(options))
        .toArray(String[]::new));
  }

  @Test
  void everythingIsCopiedOnceAndARepeatCopiesOnlyTheChanges() {
    assertThat(run("--dry-run").out()).startsWith("would import 4 of 4");
    assertThat(target.writes).isEmpty();

    Outcome first = run();
    assertThat(first.exitCode()).as(first.err()).isEqualTo(ExitCode.OK);
    assertThat(first.lines())
        .containsExactly("imported 4 of 4 schema versions in 3 subjects; 2 soft deletions, 2 config changes");
    assertThat(target.contents()).isEqualTo(source.contents());
    assertThat(target.levels).isEqualTo(source.levels);
    assertThat(target.modes).isEmpty();
    assertThat(target.writes).as("the ids are reserved first").startsWith("PUT schemas/next-id");
    assertThat(target.nextId).as("the source has deleted its highest ids").isEqualTo(25);

    target.writes.clear();
    assertThat(run().out()).as("although the target prints texts differently").startsWith("imported 0 of 4");
    assertThat(target.writes).isEmpty();

    source.add("a-value", 5, 21, "a 3", "old").put("deleted", true);
    source.levels.put("", "BACKWARD");
    target.modes.put("a-value", "READONLY");
    Outcome readOnly = run();
    assertThat(readOnly.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(readOnly.err()).contains("version 5 of a-value (id 21) was not imported");
    assertThat(target.levels).as("the default level replaces another one").isEqualTo(source.levels);
    target.modes.put("a-value", "READWRITE");
    assertThat(run("--json").out()).contains("\"imported\":1,\"soft_deleted\":1,\"configs\":0,\"problems\":[]");
    assertThat(target.contents()).isEqualTo(source.contents());
    assertThat(source.writes).isEmpty();
  }

  @Test
  void aDeletedVersionIsDeletedAlthoughItEncodesTheKeysOfATopic() {
    source.add("t-key", 1, 21, "k1");
    source.add("t-key", 2, 22, "k2").put("deleted", true);
    assertThat(run().exitCode()).isEqualTo(ExitCode.OK);
    assertThat(target.contents()).isEqualTo(source.contents());
  }

  @Test
  void theBrokerLearnsWhichKindOfRegistryHasNumberedTheMessages() {
    source.add("p", 1, 30, "p1").put("schemaType", "PROTOBUF");
    assertThat(run().exitCode()).isEqualTo(ExitCode.OK);
    assertThat(target.origins).containsExactly("OTHER");

    target.origins.clear();
    source.isOttla = true;
    source.add("p", 2, 31, "p2").put("schemaType", "PROTOBUF");
    assertThat(run().exitCode()).isEqualTo(ExitCode.OK);
    assertThat(target.origins).containsExactly("OTTLA");
  }

  @Test
  void aSourceWhoseExportIsUnavailableIsNotTakenForAnotherKindOfRegistry() {
    source.exportFails = true;

    assertThat(run().err()).contains("cannot read the registry");
    assertThat(target.writes).isEmpty();
  }

  @Test
  void aLiveVersionMayReferToADeletedOne() {
    source.add("b-value", 1, 22, "b", "old");
    Outcome outcome = run();
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(target.contents()).isEqualTo(source.contents());
  }

  @Test
  void anInheritedLevelDoesNotBecomeTheSubjectsOwn() {
    source.normalizing.addAll(List.of("old", "a-value"));
    run();
    assertThat(target.normalizing).isEqualTo(source.normalizing);
    assertThat(target.levels).isEqualTo(source.levels);

    source.levels.put("a-value", "FULL");
    run();
    assertThat(target.levels).as("an own level must not stay behind").isEqualTo(source.levels);
  }

  @Test
  void aSubjectThatNormalizesKeepsTheTextsOfTheSource() {
    source.normalizing.add("a-value");
    run();
    assertThat(target.texts()).isEqualTo(source.texts());
    Outcome repeat = run();
    assertThat(repeat.exitCode()).as(repeat.err()).isEqualTo(ExitCode.OK);
  }

  @Test
  void anOttlaSourceAlsoHasSubjectsWithoutVersionsAndReportsHiddenOnes() {
    source.isOttla = true;
    source.levels.put("planned", "FORWARD");
    source.add("secret", 1, 30, "s");
    source.hidden.add("secret");
    Outcome outcome = run();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("1 schemas were not imported");
    assertThat(target.levels).isEqualTo(source.levels);
    assertThat(target.modes).isEmpty();
    assertThat(target.nextId).isEqualTo(31);
  }

  @Test
  @Tag("schemas")
  void interruptedRunsAreCompletedByTheNext() {
    Outcome outcome;
    int runs = 0;
    target.modes.put("old", "READWRITE");
    do {
      target.writeLimit = target.writes.size() + 1;
      outcome = run();
      assertThat(target.modes).isEqualTo(Map.of("old", "READWRITE"));
    } while (outcome.exitCode() != ExitCode.OK && ++runs < 20);
    assertThat(runs).isBetween(2, 19);
    assertThat(target.contents()).isEqualTo(source.contents());
    assertThat(target.levels).isEqualTo(source.levels);
  }

  @Test
  void aConflictingIdOrVersionStopsTheImportBeforeAnyChange() {
    target.add("other", 1, 7, "x");
    target.add("a-value", 4, 50, "y");
    Outcome outcome = run();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(outcome.err()).contains("nothing was imported",
        "id 7 of shop/money.proto belongs to another schema in this cluster (version 1 of other)",
        "version 4 of a-value has id 20, but id 50 in this cluster");
    assertThat(target.writes).isEmpty();
  }

  @Test
  void unsupportedPartsAreReportedAndTheRestIsImported() {
    source.add(":.prod:a-value", 1, 7, "another schema with the same id");
    source.add("secret", 1, 30, "s").putObject("ruleSet").putArray("domainRules").add("ENCRYPT");
    Outcome outcome = run();
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains(":.prod:a-value was not imported",
        "version 1 of secret (id 30) was not imported");
    assertThat(target.contents()).hasSize(4);
    assertThat(target.modes).isEmpty();
  }

  @Test
  void eachServerGetsOnlyItsOwnCredentials() throws IOException {
    String ours = Files.writeString(home.resolve("ours"), "ours").toString();
    String theirs = Files.writeString(home.resolve("theirs"), "theirs").toString();
    run("--dry-run", "--token-file", ours);
    environment = Map.of("OTTLA_USER", "alice", "OTTLA_PASSWORD_FILE", ours);
    run("--dry-run");
    assertThat(source.authorizations).containsExactly("none");
    assertThat(run("--from-user", "bob").exitCode()).as("alice's password is no default").isEqualTo(ExitCode.USAGE);

    run("--dry-run", "--from-user", "bob", "--from-password-file", theirs);
    assertThat(source.authorizations).containsExactlyInAnyOrder("none", ClientCredentials.basic("bob", "theirs"));
    assertThat(target.authorizations).containsExactlyInAnyOrder("Bearer ours",
        ClientCredentials.basic("alice", "ours"));

    Outcome inUrl = new Cli(home).run("schemas", "import", "--server", target.url(), "--from",
        source.url().replace("//", "//bob:theirs@"));
    assertThat(inUrl.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(inUrl.err()).doesNotContain("theirs");
  }
}
