package io.ottla.cli.schemas;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CredentialOptions;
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
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "import",
    description = "Copy another schema registry with its ids, soft-deleted versions and configs. Run the command again "
        + "to copy later changes.",
    footer = {"", "Examples:", "  ottla schemas import --from http://registry:8081 --dry-run",
        "  ottla schemas import --from https://registry --from-user KEY --from-password-file secret", "",
        "The command only reads the source, and never sends it this cluster's credentials. If an id or a version "
            + "belongs to another schema in this cluster, it imports nothing and exits with code 4. If it has to omit "
            + "a schema or a setting, it reports the reason and exits with code 8."})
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
  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    URI url = sourceUrl();
    // The source has its own transport, which knows neither the options nor the variables of the cluster's client.
    ClusterClient sourceClient = new ClusterClient(List.of(url), server.timeout(), _ -> {}, sourceCredentials());
    Registry target = new Registry(client(), server.timeout());
    target.requireLevel("nothing was imported");
    RegistryReader reader = new RegistryReader(new Registry(sourceClient, server.timeout()));
    RegistryCopy source = read(url, reader);
    RegistryImport copy = compare(target, source);
    RegistryImport.Result result = dryRun ? copy.preview() : copy.apply();
    List<String> problems = Stream.concat(reader.omissions().stream(), result.problems().stream())
        .map(RegistryImport::printable).toList();
    problems.forEach(problem -> console().printErr("ottla: " + problem));
    if (json) {
      ObjectNode summary = Json.object().put("dry_run", dryRun).put("subjects", source.subjects().size())
          .put("versions", source.versions().count()).put("imported", result.imported())
          .put("soft_deleted", result.deleted()).put("configs", result.configs());
      problems.forEach(summary.putArray("problems")::add);
      console().print(Json.compact(summary));
    } else {
      console().print((dryRun ? "would import " : "imported ") + result.imported() + " of " + source.summary(console())
          + "; " + result.deleted() + " soft deletions, " + result.configs() + " config changes");
    }
    return problems.isEmpty() ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  private RegistryImport compare(Registry target, RegistryCopy source) {
    try {
      return new RegistryImport(target, source, Purpose.MIGRATE, console()::printErr);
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
