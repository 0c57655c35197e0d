package io.ottla.broker.registry.format;

import io.ottla.broker.schema.Budget;
import io.ottla.broker.schema.UnusableInputException;
import io.ottla.common.memory.HeldMemory;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Budget} for validating and converting the payloads of one request. A value that exceeds its own limit
 * causes an {@link InvalidPayloadException}. A request that exceeds its limit causes an
 * {@link io.ottla.common.error.OttlaException} with REQUEST_TOO_LARGE or BUSY. Not thread-safe.
 */
public final class PayloadBudget {
  private final Budget budget;
  private @Nullable Object reused;

  public PayloadBudget(HeldMemory memory) {
    this.budget = new Budget(memory);
  }

  /** Returns a budget that is not charged to the broker's memory budget. */
  public static PayloadBudget unlimitedMemory() {
    return new PayloadBudget(HeldMemory.unlimited());
  }

  /** Starts a part of the request that the client can retry without the earlier parts. */
  public void startBatch() {
    budget.startBatch();
  }

  /** Starts the next value, whose allowance grows with its size. The memory of the previous value is reused. */
  public void startValue(int bytes) {
    budget.startValue(bytes);
  }

  /** Accounts for work. A step is about the work for one field. */
  public void spend(long steps) {
    try {
      budget.spend(steps);
    } catch (UnusableInputException e) {
      throw InvalidPayloadException.limit("it exceeds the work limit; simplify the schema or the value");
    }
  }

  /** Accounts for memory before it is used. */
  public void allocate(long bytes) {
    try {
      budget.allocate(bytes);
    } catch (UnusableInputException e) {
      throw InvalidPayloadException.limit("it exceeds the memory limit; send a smaller value");
    }
  }

  public void free(long bytes) {
    budget.free(bytes);
  }

  /** Returns the memory to the broker's budget. This budget can still be used afterwards. */
  public void releaseMemory() {
    budget.releaseMemory();
  }

  /** Returns a small object that a codec keeps between the values of a request. Only the latest type is kept. */
  public <T> T reused(Class<T> type, Function<PayloadBudget, T> factory) {
    T object = type.isInstance(reused) ? type.cast(reused) : factory.apply(this);
    reused = object;
    return object;
  }

  /** Returns the underlying budget, for the JSON Schema validator. */
  public Budget budget() {
    return budget;
  }
}
