import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Two minimal connectors for Kafka Connect. */
public final class TestConnectors {
  /** Produces the numbers from 1 to the setting {@code last}, and resumes after its stored offset. */
  public static final class Numbers extends SourceConnector {
    private Map<String, String> settings;

    @Override public void start(Map<String, String> settings) { this.settings = settings; }
    @Override public Class<? extends Task> taskClass() { return NumbersTask.class; }
    @Override public List<Map<String, String>> taskConfigs(int maxTasks) { return List.of(settings); }
    @Override public ConfigDef config() { return new ConfigDef(); }
    @Override public String version() { return "1"; }
    @Override public void stop() { }
  }

  public static final class NumbersTask extends SourceTask {
    private static final Map<String, String> SOURCE = Map.of("source", "numbers");
    private Map<String, String> settings;
    private long number;

    @Override
    public void start(Map<String, String> settings) {
      this.settings = settings;
      Map<String, Object> offset = context.offsetStorageReader().offset(SOURCE);
      number = offset == null ? 0 : (Long) offset.get("number");
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      if (number == Long.parseLong(settings.get("last"))) {
        Thread.sleep(100);
        return null;
      }
      number++;
      return List.of(new SourceRecord(SOURCE, Map.of("number", number), settings.get("topic"), Schema.STRING_SCHEMA,
          Long.toString(number)));
    }

    @Override public String version() { return "1"; }
    @Override public void stop() { }
  }

  /** Prints the value of each record to standard output. */
  public static final class Printer extends SinkConnector {
    private Map<String, String> settings;

    @Override public void start(Map<String, String> settings) { this.settings = settings; }
    @Override public Class<? extends Task> taskClass() { return PrinterTask.class; }
    @Override public List<Map<String, String>> taskConfigs(int maxTasks) { return List.of(settings); }
    @Override public ConfigDef config() { return new ConfigDef(); }
    @Override public String version() { return "1"; }
    @Override public void stop() { }
  }

  public static final class PrinterTask extends SinkTask {
    @Override public void start(Map<String, String> settings) { }
    @Override public void put(Collection<SinkRecord> records) { records.forEach(r -> System.out.println(r.value())); }
    @Override public String version() { return "1"; }
    @Override public void stop() { }
  }
}
