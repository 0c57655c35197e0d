package io.ottla.benchmarks.harness;

import java.math.BigDecimal;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that determine how the workloads are measured. */
public final class Options {
  private static final double WARMUP = 60;
  private static final double SECONDS = 3;
  private static final int ROUNDS = 3;
  private static final double SMOKE_SECONDS = 0.3;

  @Option(names = "--warmup", paramLabel = "SECONDS", description = "The warm-up of each cluster (default: 60). "
      + "Each measurement has a further warm-up, usually a tenth as long.")
  private @Nullable Double warmup;
  @Option(names = "--seconds", paramLabel = "SECONDS", description = "The duration of one timed run (default: 3).")
  private @Nullable Double seconds;
  @Option(names = "--rounds", paramLabel = "N", description = "The timed runs of each measurement (default: 3).")
  private @Nullable Integer rounds;
  @Option(names = "--smoke", description = "Only check that the workloads run: use no warm-up, one short round and "
      + "small sizes, and write no documents.")
  private boolean smoke;
  @Option(names = "--kafka-version", paramLabel = "VERSION",
      description = "The version of Kafka's server (default: the client's, ${DEFAULT-VALUE}).")
  private String kafkaVersion = AppInfoParser.getVersion();
  @Option(names = "--bucket-https", description = "Use HTTPS for the bucket of the tiered workloads; needs openssl.")
  private boolean bucketHttps;
  @Option(names = "--base-port", paramLabel = "PORT",
      description = "The first of 120 ports on loopback (default: ${DEFAULT-VALUE}).")
  private int basePort = 28_000;

  public double warmup() {
    return warmup != null ? warmup : smoke ? 0 : WARMUP;
  }

  public double seconds() {
    return seconds != null ? seconds : smoke ? SMOKE_SECONDS : SECONDS;
  }

  public int rounds() {
    return rounds != null ? rounds : smoke ? 1 : ROUNDS;
  }

  public boolean smoke() {
    return smoke;
  }

  public String kafkaVersion() {
    return kafkaVersion;
  }

  public boolean bucketHttps() {
    return bucketHttps;
  }

  public int basePort() {
    return basePort;
  }

  /** Returns a number of records, topics or clients, which is much smaller in a smoke test. */
  public int size(int usual) {
    return smoke ? Math.ceilDiv(usual, 50) : usual;
  }

  public boolean isValid() {
    return warmup() >= 0 && seconds() > 0 && Double.isFinite(warmup() + seconds()) && rounds() > 0;
  }

  /** Returns the options that affect the results and differ from their defaults, each after a space. */
  public String arguments() {
    return (smoke ? " --smoke" : "") + argument("--warmup", warmup(), WARMUP)
        + argument("--seconds", seconds(), SECONDS) + argument("--rounds", rounds(), ROUNDS)
        + (bucketHttps ? " --bucket-https" : "")
        + (kafkaVersion.equals(AppInfoParser.getVersion()) ? "" : " --kafka-version " + kafkaVersion);
  }

  private static String argument(String name, double value, double usual) {
    return value == usual ? "" : " " + name + " " + BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }
}
