import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/**
 * A Spring Boot application that copies the topic ID-input to ID-output. With a transaction id prefix, Spring Boot runs
 * the listener in a transaction of a KafkaTransactionManager. The first attempt to copy the value "fails" is rolled
 * back after its record has been written.
 */
@ImportAutoConfiguration(KafkaAutoConfiguration.class)
public class SpringTransactions {
  private final AtomicBoolean failed = new AtomicBoolean();

  @Autowired
  private KafkaTemplate<String, String> template;
  @Value("${id}-output")
  private String output;

  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(SpringTransactions.class, args)) {
      System.in.readAllBytes();
    }
  }

  @KafkaListener(topics = "${id}-input", groupId = "${id}")
  void copy(String value) throws Exception {
    template.send(output, value).get();
    if (value.equals("fails") && !failed.getAndSet(true)) {
      throw new IllegalStateException("The first attempt fails.");
    }
  }
}
