import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;

/**
 * A Kafka Streams word count with a repartition topic and a changelog topic. It counts the words of the topic ID-input
 * into ID-output until standard input is closed. The arguments are the bootstrap servers, ID, the state directory,
 * and any settings as NAME=VALUE.
 */
public final class WordCount {
  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> report(failure));
    var builder = new StreamsBuilder();
    builder.<String, String>stream(args[1] + "-input").flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word).count().toStream().mapValues(count -> count.toString()).to(args[1] + "-output");
    var settings = new HashMap<String, Object>(Map.of(
        "bootstrap.servers", args[0],
        "application.id", args[1],
        "state.dir", args[2],
        "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class,
        "commit.interval.ms", 200));
    for (String setting : List.of(args).subList(3, args.length)) {
      settings.put(setting.split("=")[0], setting.split("=", 2)[1]);
    }
    try (var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings))) {
      streams.setUncaughtExceptionHandler(failure -> {
        report(failure);
        Runtime.getRuntime().halt(1);
        return null;
      });
      streams.start();
      System.in.readAllBytes();
      streams.close(CloseOptions
          .groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
  }

  /** Prints one line for each cause, which the test's failure quotes first, and then the stack trace. */
  private static void report(Throwable failure) {
    Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(10)
        .forEach(cause -> System.err.println("FATAL " + Instant.now() + " " + cause.toString().replace('\n', ' ')
            + " at " + Stream.of(cause.getStackTrace()).limit(3).toList()));
    failure.printStackTrace();
  }
}
