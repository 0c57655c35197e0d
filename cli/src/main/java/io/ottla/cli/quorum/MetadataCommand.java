package io.ottla.cli.quorum;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "metadata", description = "Inspect the replicated metadata log.",
    subcommands = MetadataCommand.Dump.class,
    footer = {"", "Examples:", "  ottla metadata dump | head", "  ottla metadata dump --from 100"})
public final class MetadataCommand extends CommandGroup {
  @Command(name = "dump", description = "Print the committed metadata log, one JSON entry per line.",
      footer = {"", "Examples:", "  ottla metadata dump", "  ottla metadata dump --from 100 | jq -c '.records[]'"})
  static final class Dump extends BaseCommand implements Callable<Integer> {
    private static final List<String> SECRETS =
        List.of("verifier", "hash", "salt", "storedKey", "serverKey", "seed", "secret", "oldSecret");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int PAGE_BYTES = 1 << 20;
    @Mixin
    private ControllerOptions controllers = new ControllerOptions();
    @Option(names = "--from", paramLabel = "INDEX", defaultValue = "1",
        description = "First log index (default: ${DEFAULT-VALUE}).")
    private long from;

    @Override
    public Integer call() {
      ClusterClient client = new ClusterClient(controllers.transport(context()), controllers.urls(context()), TIMEOUT);
      long next = Math.max(1, from);
      long end = -1;
      while (end < 0 || next <= end) {
        JsonNode page = client
            .get("/cluster/v1/metadata?fromIndex=" + next + "&maxBytes=" + PAGE_BYTES + "&maxWaitMs=0");
        // Stop at the first commit index seen, because the log may grow while it is read.
        if (end < 0)
          end = page.path("commitIndex").asLong();
        if (page.path("logStartIndex").asLong(1) > next) {
          next = printSnapshot(client) + 1;
          continue;
        }
        long before = next;
        for (JsonNode entry : page.path("entries")) {
          if (entry.path("index").asLong() > end)
            break;
          console().print(Json.compact(withoutSecrets(entry)));
          next = entry.path("index").asLong() + 1;
        }
        if (next == before || console().outputClosed())
          break;
      }
      return ExitCode.OK;
    }

    /** Prints the snapshot that replaces the start of the log, and returns the snapshot's last index. */
    private long printSnapshot(ClusterClient client) {
      Reply reply = ClusterClient.checked(client.read("/cluster/v1/snapshot", "*/*"));
      long index = reply.headers().firstValueAsLong("Ottla-Snapshot-Index").orElseThrow(
          () -> new CommandFailure(ExitCode.FAILED, reply.server() + " sent a snapshot without its index"));
      console().printErr("the log no longer starts at the requested index: printing the snapshot up to "
          + "index " + index + ", then the later entries");
      reply.text().lines().map(Dump::withoutSecrets).forEach(console()::print);
      return index;
    }

    /** Masks password hashes, API key hashes, SCRAM credentials and webhook secrets, because operators share dumps. */
    private static JsonNode withoutSecrets(JsonNode entry) {
      for (String secret : SECRETS) {
        entry.findParents(secret).forEach(holder -> ((ObjectNode) holder).put(secret, "***"));
      }
      return entry;
    }

    private static String withoutSecrets(String line) {
      if (SECRETS.stream().noneMatch(secret -> line.contains("\"" + secret + "\""))) {
        return line;
      }
      try {
        return Json.compact(withoutSecrets(Json.parse(line.getBytes(StandardCharsets.UTF_8))));
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.FAILED, "the snapshot has a line that is not JSON");
      }
    }
  }
}
