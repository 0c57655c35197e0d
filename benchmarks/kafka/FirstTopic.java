import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Creates a topic with three replicas as soon as a starting Kafka cluster allows it. Prints one line when it starts to
 * wait, and another when the topic exists.
 */
void main(String[] bootstrap) throws InterruptedException {
  long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
  try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap[0], "reconnect.backoff.max.ms", "100",
      "retry.backoff.max.ms", "100", "default.api.timeout.ms", "300000"))) {
    System.out.println("waiting");
    while (true) {
      try {
        admin.createTopics(List.of(new NewTopic("footprint", 6, (short) 3))).all().get();
        System.out.println("created");
        return;
      } catch (ExecutionException e) {
        if (System.nanoTime() > deadline) {
          throw new IllegalStateException("Kafka did not create the topic within 5 minutes", e);
        }
        Thread.sleep(100);
      }
    }
  }
}
