package io.ottla.cli.command;

import io.ottla.cli.client.ClusterClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that connects to the brokers' REST API. */
public abstract class ClientCommand extends BaseCommand implements Callable<Integer> {
  @Mixin
  protected ServerOptions server = new ServerOptions();

  protected final ClusterClient client() {
    return server.client(context());
  }
}
