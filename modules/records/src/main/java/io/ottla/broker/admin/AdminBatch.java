package io.ottla.broker.admin;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreatePartitionsResponse;
import io.ottla.common.wire.admin.CreateTopicResponse;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The changes of one client request, which share their entries and their waits for the brokers. Each change has its own
 * result, and the caller must call {@link #awaitApplied} before it reports any of them as successful.
 *
 * <p>The batch also waits whenever it has filled a window. This backpressure keeps the brokers' backlog short, because
 * a leader election is applied only after all earlier changes. Thread-safe.
 */
public final class AdminBatch {
  /** The size of a window in partitions. A change that neither creates nor deletes partitions counts as one. */
  static final int WINDOW = 128;

  private final AdminGateway gateway;
  private final BrokerView view;
  private final Gate gate;
  private final RequestCollapser collapser;
  private Progress committed = new Progress(0, 0);
  private long appliedSize;

  /** The highest metadata index and the total size of the changes so far. */
  private record Progress(long index, long size) {}

  /** Limits the concurrent requests to other nodes, and may reject one without running it. */
  public interface Gate {
    <R> R run(Supplier<R> action);
  }

  AdminBatch(AdminGateway gateway, BrokerView view, Gate gate) {
    this.gateway = gateway;
    this.view = view;
    this.gate = gate;
    this.collapser = new RequestCollapser(view::image, this::commit);
  }

  /** Blocks until the change is committed. The brokers, including this one, may not have applied it on return. */
  @SuppressWarnings("unchecked") // the gateway returns the type that the request declares
  <R extends AdminResponse> R administer(AdminRequest<R> request) {
    return (R) collapser.tryCommit(request).orElseGet(() -> commit(List.of(request)).orElseThrow().getFirst());
  }

  private Optional<List<AdminResponse>> commit(List<AdminRequest<?>> requests) {
    return gate.run(() -> {
      MetadataImage before = view.image();
      Optional<List<AdminResponse>> responses = requests.size() > 1 ? gateway.commitAll(requests)
          : Optional.of(List.of(gateway.commit(requests.getFirst())));
      long pending = 0;
      for (int i = 0; responses.isPresent() && i < requests.size(); i++) {
        AdminResponse response = responses.get().get(i);
        if (response.metadataIndex() > 0) {
          pending = add(response.metadataIndex(), deleted(requests.get(i), before) + created(response));
        }
      }
      if (pending >= WINDOW) {
        awaitApplied();
      }
      return responses;
    });
  }

  /** Returns the number of partitions that the request deletes. */
  static int deleted(AdminRequest<?> request, MetadataImage image) {
    return request instanceof DeleteTopicRequest delete
        ? image.topic(delete.name()).map(topic -> topic.partitions().size()).orElse(1)
        : 0;
  }

  private static int created(AdminResponse response) {
    return switch (response) {
      case CreateTopicResponse topic -> topic.partitions();
      case CreatePartitionsResponse grown -> grown.partitions();
      default -> 0;
    };
  }

  /** Records a committed change, and returns the size of all changes that the brokers may not have applied. */
  private synchronized long add(long index, int partitions) {
    committed = new Progress(Math.max(committed.index(), index), committed.size() + Math.max(1, partitions));
    return committed.size() - appliedSize;
  }

  /** Returns whether the brokers may not have applied one of the committed changes. */
  public synchronized boolean isPending() {
    return committed.size() > appliedSize;
  }

  /** Blocks until every unfenced broker has applied the changes that are committed so far. */
  public void awaitApplied() {
    Progress awaited;
    synchronized (this) {
      if (!isPending()) {
        return;
      }
      awaited = committed;
    }
    gateway.awaitApplied(awaited.index());
    synchronized (this) {
      appliedSize = Math.max(appliedSize, awaited.size());
    }
  }
}
