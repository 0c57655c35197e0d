package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.QueueReader.Round;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.queue.core.ShareScope;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.access.Audit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the receive requests of one queue in the order of their arrival. A request that the cache can fill is served
 * immediately. Any other request waits for a round, in which one task reads the topic and then serves the requests with
 * the records that exist. While requests wait, the next round starts when a leader reports new records or a tracked
 * record becomes deliverable. Thread-safe; the store's lock guards the fields that are not atomic.
 */
final class Receivers {
  private static final Logger LOG = LoggerFactory.getLogger(Receivers.class);
  /** How long a request waits beyond its timeout for a round that reaches all partitions. */
  private static final long LEADER_WAIT_MS = 5_000;
  /** How long a request with a shorter timeout waits while the filter passes over records. */
  private static final long SCAN_WAIT_MS = 250;
  /** How long a share fetch waits beyond its timeout for its first round. */
  private static final long ROUND_WAIT_MS = 1_000;
  private static final long RETRY_MS = 200;
  private static final long IDLE_WAIT_MS = 10_000;

  private final QueueStore store;
  private final QueueServices services;
  private final ReadAhead cache;
  private final QueueFilter filter;
  private final QueueReader reader;
  private final HeldMemory cacheMemory;
  private final SingleTask rounds;
  private final SequencedMap<Long, Waiter> waiters = new LinkedHashMap<>();
  /** By holder, the responses that are not complete, which must fail if the store closes. */
  private final Map<Long, CompletableFuture<QueueCall.Received>> open = new ConcurrentHashMap<>();
  private long startedRounds;
  private long finishedRound;
  /** The last round that reached every partition and found nothing new. */
  private long exhaustedRound;
  /** The last round in which the filter has held back records. */
  private long filteredRound;
  private long retryAtMs = Long.MAX_VALUE;
  private int knownPartitions;
  private volatile CompletableFuture<Object> newRecords = new CompletableFuture<>();

  /**
   * @param scope the partitions of a share fetch, or null for a request that takes any record
   * @param round the first round that starts after the request has arrived
   */
  private record Waiter(QueueCall.Receive call, @Nullable ShareScope scope, long deadlineMs, long round,
      CompletableFuture<QueueCall.Received> response) {}

  /** @param failure the error to respond with instead of an empty list, or null */
  private record Served(Waiter waiter, List<Message> messages, @Nullable OttlaException failure) {
    Served(Waiter waiter, List<Message> messages) {
      this(waiter, messages, null);
    }
  }

  Receivers(QueueStore store, QueueState state, QueueServices services) {
    this.store = store;
    this.services = services;
    this.cache = new ReadAhead(state);
    this.filter = new QueueFilter(services);
    this.reader = new QueueReader(store, services, cache, filter);
    this.cacheMemory = services.budget().open(MemoryUse.READ);
    this.rounds = new SingleTask(services.scheduler(), finished -> {
      round();
      finished.run();
    });
  }

  CompletableFuture<QueueCall.Received> receive(QueueCall.Receive call) {
    return receive(call, null, (_, _) -> {});
  }

  /** @param first runs before the request is served, and is committed before the response */
  CompletableFuture<QueueCall.Received> receive(QueueCall.Receive call, @Nullable ShareScope scope,
      BiConsumer<QueueState, Now> first) {
    CompletableFuture<QueueCall.Received> response = new CompletableFuture<>();
    open.put(call.holder(), response);
    response.whenComplete((_, _) -> open.remove(call.holder()));
    try {
      boolean served = respond(store.run((state, now) -> {
        List<Served> result = cancel(call.abandoned(), state, now);
        state.expire(now);
        first.accept(state, now);
        waiters.put(call.holder(),
            new Waiter(call, scope, now.monotonicMs() + call.waitMs(), startedRounds + 1, response));
        serve(state, now, false, result);
        return result;
      })).anyMatch(one -> one.waiter().call().holder() == call.holder());
      if (!served) {
        rounds.request();
      }
    } catch (OttlaException e) {
      response.completeExceptionally(e);
    }
    return response;
  }

  CompletableFuture<Boolean> cancel(List<Long> holders) {
    CoordinatorResult<List<Served>> result = store.run((state, now) -> cancel(holders, state, now));
    respond(result);
    return store.whenCommitted(result).thenApply(_ -> true);
  }

  private List<Served> cancel(List<Long> holders, QueueState state, Now now) {
    List<Served> ended = new ArrayList<>();
    for (long holder : holders) {
      Waiter waiter = waiters.remove(holder);
      if (waiter == null) {
        state.abandon(holder, now);
      } else {
        ended.add(new Served(waiter, List.of()));
      }
    }
    return ended;
  }

  /** Starts a round if requests are waiting. */
  void wake() {
    if (!open.isEmpty()) {
      rounds.request();
    }
  }

  /** Ends the leases, delays and waits that are due, and starts the probes of unreadable records. */
  void tick(MetadataImage image) {
    int partitions = image.topic(store.definition().topicId()).map(topic -> topic.partitions().size()).orElse(0);
    respond(store.run((state, now) -> {
      state.expire(now);
      cache.evict(now);
      if (cacheMemory.bytes() != cache.heapBytes()) {
        cacheMemory.holdAnyway(cache.heapBytes());
      }
      if (now.monotonicMs() >= retryAtMs || partitions != knownPartitions) {
        retryAtMs = Long.MAX_VALUE;
        knownPartitions = partitions;
        wake();
      }
      if (waiters.isEmpty() && filter.isSweepDue(state.definition(), now)) {
        rounds.request();
      }
      state.unreadable().startProbes(now)
          .forEach(sequence -> services.scheduler().execute(new ReadProbes(store, services, sequence)));
      return endWaits(state, now, image, new ArrayList<>());
    }));
  }

  /**
   * Serves requests from the cache. A share fetch whose partitions have too few records holds up no other request.
   *
   * @param partial whether to also serve the requests that the cache cannot fill
   */
  private void serve(QueueState state, Now now, boolean partial, List<Served> served) {
    // A selection visits each partition of its fetch, which is too slow to repeat for all requests of an idle queue.
    boolean hasRecords = cache.canFill(1, Long.MAX_VALUE);
    for (Iterator<Waiter> all = waiters.values().iterator(); hasRecords && all.hasNext();) {
      Waiter waiter = all.next();
      QueueCall.Receive call = waiter.call();
      ShareScope.Selection selection =
          waiter.scope() == null ? null : waiter.scope().select(state, cache, call.maxRecords(), call.maxBytes());
      if (selection == null && !cache.canFill(partial ? 1 : call.maxRecords(), call.maxBytes())) {
        return;
      }
      if (selection != null && !(partial ? selection.isSufficient() : selection.isFull())) {
        continue;
      }
      int leaseMs = call.leaseMs() > 0 ? call.leaseMs() : state.definition().settings().leaseMs();
      List<Message> messages = selection != null ? selection.lease(call.holder(), leaseMs, now)
          : cache.take(call.holder(), call.maxRecords(), call.maxBytes(), leaseMs, now);
      messages.replaceAll(message -> Copies.areIn(message.lease().partition()) ? unwrap(state, message) : message);
      served.add(new Served(waiter, messages));
      all.remove();
      hasRecords = all.hasNext() && cache.canFill(1, Long.MAX_VALUE);
    }
  }

  /** Replaces a leased dead letter with the record that it is a copy of. */
  private static Message unwrap(QueueState state, Message letter) {
    DeadLetter.Origin position =
        DeadLetter.position(state.definition(), Copies.topicPartition(letter.lease().partition()), letter.record());
    return new Message(letter.lease(), position.partition(), DeadLetter.original(letter.record(), position.offset()),
        letter.deliveryCount(), letter.leaseExpiresAtMs());
  }

  /** Ends the waits that have timed out, and those of brokers that can no longer deliver a response. */
  private List<Served> endWaits(QueueState state, Now now, MetadataImage image, List<Served> served) {
    waiters.values().removeIf(waiter -> {
      long graceMs = waiter.scope() != null ? (finishedRound >= waiter.round() ? 0 : ROUND_WAIT_MS)
          : exhaustedRound >= waiter.round() ? 0
              : filteredRound >= waiter.round() ? Math.max(0, SCAN_WAIT_MS - waiter.call().waitMs()) : LEADER_WAIT_MS;
      boolean over = now.monotonicMs() >= waiter.deadlineMs() + graceMs
          || image.broker(waiter.call().server()).map(BrokerRegistration::fenced).orElse(true);
      // An empty response would look like an empty queue. A share fetch must still report its acknowledgements.
      return over && served.add(new Served(waiter, List.of(), waiter.scope() == null ? readFailure(state) : null));
    });
    return served;
  }

  /** The error is retriable even for a corrupt object, because a worker that stopped would serve no partition. */
  private static @Nullable OttlaException readFailure(QueueState state) {
    String error = state.unreadable().deliveryError();
    return error == null ? null : ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception(error);
  }

  private Stream<Served> respond(CoordinatorResult<List<Served>> result) {
    List<Served> served = QueueStore.uncommitted(result);
    if (!served.isEmpty()) {
      store.whenCommitted(result).whenComplete((_, failure) -> served.forEach(one -> {
        if (failure == null && one.failure() == null) {
          one.waiter().response().complete(new QueueCall.Received(one.messages()));
        } else {
          one.waiter().response().completeExceptionally(failure != null ? failure : one.failure());
        }
      }));
    }
    return served.stream();
  }

  /** Returns the number of records that the waiting requests want, up to the size of one read. */
  private int demand(Round round) {
    int demand = 0;
    for (Iterator<Waiter> all = waiters.values().iterator(); all.hasNext() && demand < ReadAhead.MAX_RECORDS;) {
      Waiter waiter = all.next();
      demand += waiter.scope() == null ? waiter.call().maxRecords() : waiter.scope().demand(waiter.call().maxRecords());
    }
    return Math.clamp(demand, round.sweeps ? 1 : 0, ReadAhead.MAX_RECORDS);
  }

  private List<ShareScope> scopes() {
    return waiters.values().stream().map(Waiter::scope).filter(Objects::nonNull).toList();
  }

  /** Removes the partitions that no waiting request can use. */
  private ReadAhead.Plan wanted(QueueState state, ReadAhead.Plan plan) {
    List<ShareScope> scopes = scopes();
    return scopes.isEmpty() || scopes.size() < waiters.size() ? plan : plan.only(ShareScope.wanted(state, scopes));
  }

  private void round() {
    newRecords.complete(false);
    try {
      TopicImage topic = services.topicOf(store.definition());
      Round round = new Round();
      reader.read(topic, null, round, QueueStore.uncommitted(store.run((state, now) -> {
        round.number = ++startedRounds;
        round.sweeps = waiters.isEmpty() && filter.beginSweep(state.definition(), now);
        cache.evict(now);
        return wanted(state, cache.planReread(demand(round)));
      })));
      readCopies(round);
      ReadAhead.Plan admission = QueueStore.uncommitted(store.run((state, now) -> {
        int demand = demand(round);
        boolean enough = demand == 0 || (!round.sweeps && scopes().isEmpty() && cache.canFill(demand, Long.MAX_VALUE));
        round.progress |= enough;
        return wanted(state, cache.planAdmission(enough ? 0 : topic.partitions().size(), demand, now));
      }));
      reader.read(topic, null, round, admission);
      finish(topic, round, admission);
    } catch (OttlaException e) {
      LOG.debug("event=queue_round_ended queue={} reason=\"{}\"", QueueNames.logged(store.definition()),
          Audit.whole(String.valueOf(e.getMessage())));
    }
  }

  private void finish(TopicImage topic, Round round, ReadAhead.Plan admission) {
    boolean[] waiting = {false};
    respond(store.run((state, now) -> {
      List<Served> served = new ArrayList<>();
      serve(state, now, true, served);
      finishedRound = round.number;
      // The partitions that had enough records were not read, and may now have too few for the other requests.
      round.progress |= admission.blocked() && served.stream().anyMatch(one -> one.waiter().scope() != null);
      cacheMemory.holdAnyway(cache.heapBytes());
      if (!round.progress && !round.unavailable && !state.unreadable().awaitsProbes()) {
        exhaustedRound = round.number;
      }
      boolean filtered = cache.takeFiltered();
      if (filtered || round.filterDeferred) {
        filteredRound = round.number;
      }
      if (filtered || (round.sweeps && round.admitted)) {
        filter.sweepSoon();
      }
      endWaits(state, now, services.view().image(), served);
      waiting[0] = !waiters.isEmpty();
      retryAtMs = now.monotonicMs() + (round.unavailable || admission.blocked() ? RETRY_MS : IDLE_WAIT_MS);
      return served;
    }));
    if (waiting[0] && round.progress) {
      rounds.request();
    } else if (waiting[0] && !round.unavailable && !admission.offsets().isEmpty() && !services.records().pollsEnded()) {
      CompletableFuture<Object> wait =
          services.records().awaitRecords(QueueReader.command(topic, admission), IDLE_WAIT_MS);
      newRecords = wait;
      wait.thenAccept(result -> {
        if (!Boolean.FALSE.equals(result)) { // false means that the next round has ended the wait
          wake();
        }
      });
    } else if (waiting[0]) {
      store.change((_, now) -> retryAtMs = now.monotonicMs() + RETRY_MS);
    }
  }

  /** Reads new records of a partition once, up to an offset. Blocks, and returns false if the read must be retried. */
  boolean admit(TopicImage topic, int partition, long lastOffset) {
    Round round = new Round();
    reader.read(topic, null, round, QueueStore.uncommitted(store.run((_, now) -> {
      cache.evict(now);
      return cache.planAdmissionUpTo(partition, lastOffset);
    })));
    return !round.unavailable;
  }

  private void readCopies(Round round) {
    ReadAhead.Plan plan = QueueStore.uncommitted(store.run((_, _) -> cache.planCopies(demand(round))));
    if (plan.offsets().isEmpty()) {
      return;
    }
    CopySource copies = CopySource.of(store, services);
    if (copies == null) {
      store.change((state, _) -> state.forgetCopies());
    } else {
      reader.read(copies.topic(), copies.verifier(), round, plan);
    }
  }

  /** Fails all open requests. The store must be closed. */
  void close() {
    newRecords.complete(false);
    cacheMemory.close();
    // A request may have leased records whose commit is still pending.
    open.values().forEach(response -> response
        .completeExceptionally(ErrorCode.INDETERMINATE.exception("The queue's coordinator has stopped.")));
  }
}
