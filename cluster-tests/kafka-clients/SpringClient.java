import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;

/** A Spring Boot application that declares a topic, sends one record, and prints the records that it receives. */
@ImportAutoConfiguration(KafkaAutoConfiguration.class)
public class SpringClient {
  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(SpringClient.class, args)) {
      @SuppressWarnings("unchecked")
      KafkaTemplate<String, String> template = context.getBean(KafkaTemplate.class);
      template.send(context.getEnvironment().getProperty("topic"), "hello").get();
      System.in.readAllBytes();
    }
  }

  @Bean
  NewTopic topic(@Value("${topic}") String name) {
    return TopicBuilder.name(name).partitions(2).build();
  }

  @KafkaListener(topics = "${topic}", groupId = "${topic}")
  void listen(String value) {
    System.out.println("received " + value);
  }
}
