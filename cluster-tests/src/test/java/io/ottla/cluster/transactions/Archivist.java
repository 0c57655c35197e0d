package io.ottla.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;

/** A consumer that copies the {@link Bank}'s debits to the topic {@code archive}, by the steps in the manual. */
final class Archivist {
  private static final Set<Integer> TEMPORARY = Set.of(40910, 40913);
  private static final String FALSE_CONDITION = ",'expected_offset':1000000000";

  private final Bank bank;
  private final String name;
  private final Random random;
  private final boolean upgrading;
  private String pollId = "0";

  /** @param upgrading whether a broker may run 0.4.0, which does not rewind the consumer of a rejected write */
  Archivist(Bank bank, String name, Random random, boolean upgrading) {
    this.upgrading = upgrading;
    this.bank = bank;
    this.name = name;
    this.random = random;
  }

  /** Joins the group, and copies records until {@code done} holds. */
  void run(BooleanSupplier done) throws InterruptedException {
    post("", "{'name':'" + name + "','format':'json','auto.offset.reset':'earliest','auto.commit.enable':false}", 200,
        409);
    post("/instances/" + name + "/subscription", "{'topics':['debits']}", 204);
    while (!done.getAsBoolean()) {
      Bank.Response poll = bank.send(random,
          "/consumers/archivists/instances/" + name + "/records?timeout=500&max_records=50&last_poll_id=" + pollId, "",
          "Accept", Bank.JSON_RECORDS);
      if (poll.status() != 200) {
        Bank.backOff(random);
        continue;
      }
      pollId = poll.headers().firstValue("Poll-Id").orElse(pollId);
      if (poll.body().isEmpty()) {
        continue;
      }
      switch (random.nextInt(20)) {
        case 0 -> rewind(); // abandons the records
        case 1 -> copy(poll.body(), FALSE_CONDITION); // the broker rejects the write, and rewinds the consumer
        default -> copy(poll.body(), "");
      }
    }
  }

  /** Retries the write until it has committed or has failed permanently. */
  private void copy(JsonNode records, String condition) throws InterruptedException {
    Map<Integer, Long> next = new TreeMap<>();
    records.forEach(record -> next.put(record.path("partition").asInt(), record.path("offset").asLong() + 1));
    String body =
        "{" + Bank.copies(records, "archive") + ",'commit':{'group':'archivists','consumer':'" + name + "','offsets':"
            + next.entrySet().stream()
                .map(one -> "{'topic':'debits','partition':" + one.getKey() + ",'next_offset':" + one.getValue()
                    + condition
                    + "}")
                .toList()
            + "}}";
    String key = UUID.randomUUID().toString();
    while (true) {
      Bank.Response response = bank.write(body, random, "Idempotency-Key", key);
      if (response.status() == 200
          || (response.status() == 409 && !TEMPORARY.contains(response.body().path("error_code").asInt()))) {
        if (upgrading && response.status() != 200) {
          rewind();
        }
        return;
      }
      Bank.backOff(random);
    }
  }

  private void rewind() throws InterruptedException {
    post("/instances/" + name + "/positions/committed", "{}", 204);
  }

  private void post(String path, String body, Integer... expected) throws InterruptedException {
    while (true) {
      Bank.Response response = bank.send(random, "/consumers/archivists" + path, body);
      if (List.of(expected).contains(response.status())) {
        return;
      }
      assertThat(response.body().path("error_code").asInt()).as(response.toString()).isIn(0, 40913, 42902, 50003,
          50302);
      Bank.backOff(random);
    }
  }
}
