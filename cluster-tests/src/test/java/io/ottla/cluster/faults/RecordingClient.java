package io.ottla.cluster.faults;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** What clients do, each call written down with its outcome. Any thread, but one call at a time of each process. */
public final class RecordingClient {
  private final Http http;
  private final HistoryWriter history;
  private final Duration limit;

  /** @param limit of each call */
  public RecordingClient(Http http, HistoryWriter history, Duration limit) {
    this.http = http;
    this.history = history;
    this.limit = limit;
  }

  private BrokerApi api(Node broker) {
    return new BrokerApi(http, broker.clientUrl());
  }

  /** Sends records in one request with acks=all. */
  public List<Event.Produce> produce(String process, Node broker, String topic, List<KeyedValue> records) {
    long start = System.nanoTime();
    List<WriteOutcome> outcomes = api(broker).produce(topic, records, limit);
    long end = System.nanoTime();
    List<Event.Produce> told = new ArrayList<>();
    for (int i = 0; i < records.size(); i++) {
      KeyedValue one = records.get(i);
      told.add(switch (outcomes.get(i)) {
        case WriteOutcome.Acknowledged(int partition, long offset) -> new Event.Produce(process, broker.id(), topic,
            one.key(), one.value(), start, end, Outcome.OK, partition, offset, "");
        case WriteOutcome.Unacknowledged failure -> new Event.Produce(process, broker.id(), topic, one.key(),
            one.value(), start, end, outcome(failure), Event.NOWHERE, Event.NOWHERE, failure.why());
      });
    }
    told.forEach(history::add);
    return told;
  }

  private static Outcome outcome(WriteOutcome.Unacknowledged failure) {
    return failure instanceof WriteOutcome.Refused ? Outcome.FAIL : Outcome.INFO;
  }

  /** The result of a read: where to go on, and how it ended. */
  public record ReadEnd(long next, Outcome outcome) {}

  /** Reads from an offset. */
  public ReadEnd read(String process, Event.Reader reader, Node broker, String topic, int partition, long from,
      long waitMs,
      int maxBytes) {
    long start = System.nanoTime();
    Result result = api(broker).read(topic, partition, from, waitMs, maxBytes, limit);
    long end = System.nanoTime();
    if (result instanceof Result.Responded(Reply reply) && reply.status() == 200) {
      BrokerApi.Page page = BrokerApi.page(reply);
      history.add(new Event.Read(process, reader, broker.id(), topic, partition, from, start, end, Outcome.OK,
          page.records().stream().map(one -> new Event.Seen(one.offset(), one.key(), one.value())).toList(), ""));
      return new ReadEnd(page.next(), Outcome.OK);
    }
    WriteOutcome.Unacknowledged failure = BrokerApi.failure(result);
    history.add(new Event.Read(process, reader, broker.id(), topic, partition, from, start, end, outcome(failure),
        List.of(), failure.why()));
    return new ReadEnd(from, outcome(failure));
  }

  /** Asks for the end of a partition. */
  public void end(String process, Node broker, String topic, int partition) {
    long start = System.nanoTime();
    Result result = api(broker).offsets(topic, partition, limit);
    long end = System.nanoTime();
    if (result instanceof Result.Responded(Reply reply) && reply.status() == 200) {
      JsonNode json = reply.json();
      history.add(new Event.End(process, broker.id(), topic, partition, start, end, Outcome.OK,
          json.path("beginning_offset").asLong(), json.path("end_offset").asLong(), ""));
    } else {
      WriteOutcome.Unacknowledged failure = BrokerApi.failure(result);
      history.add(new Event.End(process, broker.id(), topic, partition, start, end, outcome(failure), Event.NOWHERE,
          Event.NOWHERE, failure.why()));
    }
  }

  /** Creates a topic. */
  public Outcome create(String process, Node broker, String topic, int partitions, int replicas) {
    return change(process, broker, true, topic, partitions,
        () -> api(broker).createTopic(topic, partitions, replicas, limit));
  }

  /** Deletes a topic. */
  public Outcome delete(String process, Node broker, String topic) {
    return change(process, broker, false, topic, 0, () -> api(broker).deleteTopic(topic, limit));
  }

  private Outcome change(String process, Node broker, boolean created, String topic, int partitions,
      Supplier<TopicOutcome> call) {
    long start = System.nanoTime();
    TopicOutcome told;
    try {
      told = call.get();
    } catch (UnansweredException e) {
      told = new TopicOutcome(TopicOutcome.Kind.REFUSED, "the cluster's id is not known: " + e.getMessage());
    }
    Outcome outcome = switch (told.kind()) {
      case ACKNOWLEDGED -> Outcome.OK;
      case REFUSED -> Outcome.FAIL;
      case UNKNOWN -> Outcome.INFO;
    };
    history.add(new Event.TopicChange(process, broker.id(), created, topic, partitions, start, System.nanoTime(),
        outcome, outcome == Outcome.OK ? "" : told.detail()));
    return outcome;
  }
}
