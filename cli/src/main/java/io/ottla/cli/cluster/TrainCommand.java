package io.ottla.cli.cluster;

import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.local.AotTraining;
import io.ottla.cli.local.App;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "train", description = "Create the JVM caches with which local nodes start faster.",
    footer = {"", "Examples:", "  ottla train", "  ottla train --dev", "",
        "`ottla up` and `ottla dev` run this command in the background once per build. Run it yourself before a "
            + "measurement, or when you prepare a machine image."})
public final class TrainCommand extends BaseCommand implements Callable<Integer> {
  @Option(names = "--dev", description = "Create the cache for `ottla dev` instead of those for `ottla up`.")
  private boolean dev;

  @Option(names = "--work-dir", paramLabel = "DIR", hidden = true,
      description = "A new directory for the training cluster. Default: a temporary directory.")
  private @Nullable Path workDirectory;

  @Override
  public Integer call() throws InterruptedException {
    Set<App> apps = dev ? EnumSet.of(App.COMBINED) : EnumSet.of(App.CONTROLLER, App.BROKER);
    Distribution distribution = new Distribution(context().installation(), context().java());
    new AotTraining(distribution, new NodeCommandLine(context().java()), console()::printErr).train(apps,
        workDirectory);
    if (apps.stream().allMatch(app -> distribution.unpacked(app).isTrained())) {
      console().printErr("the AOT caches are ready");
      return ExitCode.OK;
    }
    console().printErr("an AOT cache is missing; nodes still start without it, but more slowly");
    return ExitCode.FAILED;
  }
}
