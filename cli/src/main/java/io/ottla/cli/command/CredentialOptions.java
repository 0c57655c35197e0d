package io.ottla.cli.command;

import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.security.Pem;
import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options for client credentials. They override the corresponding environment variables. Passwords are never passed
 * as arguments, because other users of the machine can read a process's arguments.
 */
public final class CredentialOptions {
  @Option(names = "--user", paramLabel = "NAME",
      description = "The user name or API key ID to authenticate with. Default: OTTLA_USER.")
  private @Nullable String user;
  @Option(names = "--password-file", paramLabel = "FILE",
      description = "File that contains the password or the API key's secret. Default: OTTLA_PASSWORD_FILE, or else a "
          + "prompt.")
  private @Nullable Path passwordFile;
  @Option(names = "--token-file", paramLabel = "FILE",
      description = "File that contains an access token to use instead of a password. Default: OTTLA_TOKEN_FILE.")
  private @Nullable Path tokenFile;
  @Option(names = "--ca-file", paramLabel = "FILE",
      description = "PEM file with the trusted CA certificates. Default: OTTLA_CA_FILE, or else Java's trust store.")
  private @Nullable Path authorities;
  @Option(names = "--cert", paramLabel = "FILE",
      description = "PEM file with a client certificate, for listeners that authenticate by certificate. Default: "
          + "OTTLA_CERT_FILE.")
  private @Nullable Path certificate;
  @Option(names = "--key", paramLabel = "FILE",
      description = "PEM file with the certificate's private key (PKCS #8). Default: OTTLA_KEY_FILE, else the "
          + "certificate's file.")
  private @Nullable Path key;

  public boolean isSpecified() {
    return user != null || passwordFile != null || tokenFile != null || authorities != null || certificate != null
        || key != null;
  }

  public ClientCredentials credentials(Context context) {
    Path trusted = or(authorities, path(context, "OTTLA_CA_FILE"));
    Path chain = or(certificate, path(context, "OTTLA_CERT_FILE"));
    Path privateKey = certificate != null ? key : or(key, path(context, "OTTLA_KEY_FILE"));
    if (chain == null && privateKey != null) {
      throw new IllegalArgumentException("--key names the private key of a client certificate, so it needs --cert; "
          + "`ottla produce` sets the key of records with --record-key");
    }
    try {
      return new ClientCredentials(authorization(context),
          trusted == null && chain == null ? null : Pem.context(trusted, chain, privateKey));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "cannot read the certificates: " + e.getMessage());
    }
  }

  private @Nullable String authorization(Context context) {
    boolean named = user != null || tokenFile != null;
    String name = named ? user : context.environment().get("OTTLA_USER");
    Path token = named ? tokenFile : path(context, "OTTLA_TOKEN_FILE");
    if (name != null && token != null) {
      throw new IllegalArgumentException("specify either a user or a token, not both");
    }
    if (token != null) {
      return "Bearer " + SecretFile.read(token);
    }
    return name == null ? null
        : ClientCredentials.basic(name,
            password(context, or(passwordFile, path(context, "OTTLA_PASSWORD_FILE")), "Password of " + name));
  }

  /** Reads the password from the file, or prompts for it if the file is null. */
  public static String password(Context context, @Nullable Path file, String prompt) {
    if (file != null) {
      return SecretFile.read(file);
    }
    java.io.Console terminal = context.console().terminals().in() ? System.console() : null;
    char[] typed = terminal == null ? null : terminal.readPassword("%s: ", prompt);
    if (typed == null) {
      throw new CommandFailure(ExitCode.USAGE, "no password was specified, and there is no terminal to prompt for one",
          "specify a file that contains the password; see --help");
    }
    return new String(typed);
  }

  private static @Nullable Path path(Context context, String variable) {
    return Optional.ofNullable(context.environment().get(variable)).map(Path::of).orElse(null);
  }

  private static @Nullable Path or(@Nullable Path given, @Nullable Path otherwise) {
    return given == null ? otherwise : given;
  }
}
