package io.ottla.cli.schemas;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CredentialOptions;
import io.ottla.cli.command.Durations;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.schemas.RegistryImport.Purpose;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.security.Pem;
import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "import",
    description = "Copy another schema registry with its ids, soft-deleted versions and configs. Run the command again "
        + "to copy later changes.",
    footer = {"", "Examples:", "  ottla schemas import --from http://registry:8081 --dry-run",
        "  ottla schemas import --from https://registry --from-user KEY --from-password-file secret",
        "  ottla schemas import --from http://registry:8081 --every 10s", "",
        "The command only reads the source, and never sends it this cluster's credentials. If an id or a version "
            + "belongs to another schema in this cluster, it imports nothing and exits with code 4. If it has to omit "
            + "a schema or a setting, it reports the reason and exits with code 8.",
        "",
        "With --every, the command runs until you stop it, and prints only changes and new problems. It continues "
            + "after an outage of either registry, but exits after a conflict. Keep this cluster's registry in the "
            + "mode IMPORT meanwhile. After a failover, stop the command, and raise the next id above all ids that the "
            + "source may have assigned since the last import."})
final class ImportCommand extends ClientCommand {
  @Option(names = "--from", paramLabel = "URL", required = true, description = "The base URL of the source registry.")
  private String from = "";
  @Option(names = "--from-user", paramLabel = "NAME", description = "The user name or API key at the source.")
  private @Nullable String user;
  @Option(names = "--from-password-file", paramLabel = "FILE",
      description = "File that contains the password of --from-user. Default: a prompt.")
  private @Nullable Path passwordFile;
  @Option(names = "--from-token-file", paramLabel = "FILE",
      description = "File that contains a bearer token for the source.")
  private @Nullable Path tokenFile;
  @Option(names = "--from-ca-file", paramLabel = "FILE",
      description = "PEM file with the source's CA certificates. Default: Java's trust store.")
  private @Nullable Path authorities;
  @Option(names = "--from-cert", paramLabel = "FILE",
      description = "PEM file with a client certificate for the source.")
  private @Nullable Path certificate;
  @Option(names = "--from-key", paramLabel = "FILE",
      description = "PEM file with that certificate's private key (PKCS #8). Default: the certificate's file.")
  private @Nullable Path key;
  @Option(names = "--dry-run", description = "Compare the registries, and change nothing.")
  private boolean dryRun;
  @Option(names = "--every", paramLabel = "DURATION", converter = Durations.class,
      description = "Repeat the import with this pause, to keep the registry of a mirror up to date.")
  private @Nullable Duration every;
  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /** The outcome of one import. */
  private record Round(RegistryCopy source, RegistryImport.Result result, List<String> problems) {
    boolean hasChanges() {
      return result.imported() + result.deleted() + result.configs() > 0;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (every != null && (every.isZero() || dryRun)) {
      throw new IllegalArgumentException("--every must be at least 1ms, and cannot be combined with --dry-run");
    }
    URI url = sourceUrl();
    Registry source = source(url);
    Registry target = new Registry(client(), server.timeout());
    if (every != null) {
      return repeat(url, source, target, every);
    }
    Round round = importOnce(url, source, target, console()::printErr);
    round.problems().forEach(problem -> console().printErr("ottla: " + problem));
    print(round);
    return round.problems().isEmpty() ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  /** The source has its own transport, which knows neither the options nor the variables of the cluster's client. */
  private Registry source(URI url) {
    return new Registry(new ClusterClient(List.of(url), server.timeout(), _ -> {}, sourceCredentials()),
        server.timeout());
  }

  /** Imports until the process is stopped. A message is not printed again while every round has it. */
  private int repeat(URI url, Registry firstSource, Registry target, Duration pause) throws InterruptedException {
    Registry source = firstSource;
    List<String> reported = List.of();
    boolean hasSucceeded = false;
    boolean failing = false;
    boolean denied = false;
    while (true) {
      List<String> messages = new ArrayList<>();
      try {
        if (denied && (tokenFile != null || passwordFile != null)) {
          source = source(url); // the secret may have been rotated
        }
        Round round = importOnce(url, source, target, messages::add);
        round.problems().forEach(problem -> messages.add("ottla: " + problem));
        if (!hasSucceeded || failing || round.hasChanges() || !reported.containsAll(messages)) {
          print(round);
        }
        hasSucceeded = true;
        failing = false;
        denied = false;
      } catch (CommandFailure failure) {
        if (isPermanent(failure, hasSucceeded)) {
          throw failure;
        }
        messages.add("warning: the import failed, and is retried every " + Durations.format(pause.toMillis()) + ": "
            + RegistryImport.printable(failure.text()));
        failing = true;
        denied |= failure.exitCode() == ExitCode.DENIED;
      } finally {
        for (String message : messages) {
          if (!reported.contains(message)) {
            console().printErr(message);
          }
        }
        console().flush();
      }
      reported = messages;
      Thread.sleep(pause);
    }
  }

  /** Until an import has succeeded, denied access or a missing registry indicates wrong options and not an outage. */
  private static boolean isPermanent(CommandFailure failure, boolean hasSucceeded) {
    return switch (failure.exitCode()) {
      case ExitCode.CONFLICT -> true;
      case ExitCode.USAGE, ExitCode.DENIED, ExitCode.NOT_FOUND -> !hasSucceeded;
      default -> false;
    };
  }

  private Round importOnce(URI url, Registry sourceRegistry, Registry target, Consumer<String> notices) {
    RegistryReader reader = new RegistryReader(sourceRegistry);
    RegistryCopy source = read(url, reader);
    RegistryImport copy = compare(target, source, notices);
    RegistryImport.Result result = dryRun ? copy.preview() : copy.apply();
    return new Round(source, result, Stream.concat(reader.omissions().stream(), result.problems().stream())
        .map(RegistryImport::printable).toList());
  }

  private void print(Round round) {
    RegistryCopy source = round.source();
    RegistryImport.Result result = round.result();
    if (json) {
      ObjectNode summary = Json.object().put("dry_run", dryRun).put("subjects", source.subjects().size())
          .put("versions", source.versions().count()).put("imported", result.imported())
          .put("soft_deleted", result.deleted()).put("configs", result.configs());
      round.problems().forEach(summary.putArray("problems")::add);
      console().print(Json.compact(summary));
    } else {
      console().print((dryRun ? "would import " : "imported ") + result.imported() + " of " + source.summary(console())
          + "; " + result.deleted() + " soft deletions, " + result.configs() + " config changes");
    }
  }

  private static RegistryImport compare(Registry target, RegistryCopy source, Consumer<String> notices) {
    try {
      return new RegistryImport(target, source, Purpose.MIGRATE, notices);
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(), "nothing was imported: " + failure.text(), failure.hint());
    }
  }

  private static RegistryCopy read(URI url, RegistryReader reader) {
    try {
      return reader.read();
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode() == ExitCode.CONFLICT ? ExitCode.NOT_FOUND : failure.exitCode(),
          "cannot read the registry at " + url + ": " + RegistryImport.printable(failure.text()),
          failure.exitCode() == ExitCode.DENIED
              ? "specify the source's credentials with --from-user or --from-token-file"
              : "check that --from is the base URL of a schema registry; --from-ca-file specifies its CA");
    }
  }

  private URI sourceUrl() {
    if (from.contains("@")) {
      throw new CommandFailure(ExitCode.USAGE, "--from must not contain credentials, which other users of this "
          + "machine could read", "use --from-user and --from-password-file");
    }
    URI url = ServerOptions.url(from);
    if (url.getRawQuery() != null || url.getRawFragment() != null) {
      throw new CommandFailure(ExitCode.USAGE, "--from must be a base URL, without a query or a fragment");
    }
    return url;
  }

  private ClientCredentials sourceCredentials() {
    if (user != null && tokenFile != null) {
      throw new IllegalArgumentException("specify either --from-user or --from-token-file, not both");
    }
    if (user == null && passwordFile != null) {
      throw new IllegalArgumentException("--from-password-file needs --from-user");
    }
    if (certificate == null && key != null) {
      throw new IllegalArgumentException("--from-key needs --from-cert");
    }
    try {
      return new ClientCredentials(sourceAuthorization(),
          authorities == null && certificate == null ? null : Pem.context(authorities, certificate, key));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read the certificates for the source: " + e.getMessage());
    }
  }

  private @Nullable String sourceAuthorization() {
    if (tokenFile != null) {
      return "Bearer " + SecretFile.read(tokenFile);
    }
    return user == null ? null
        : ClientCredentials.basic(user,
            CredentialOptions.password(context(), passwordFile, "Password of " + user + " at " + from));
  }
}
