package io.ottla.broker.security;

import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.Audit;
import io.ottla.common.wire.admin.AdminRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a change and writes it to the audit log. A change whose outcome is unknown is logged too, because it may have
 * taken effect.
 */
public final class AuditedChanges {
  private AuditedChanges() {
  }

  public static <A> A run(Caller caller, AdminRequest<?> request, Supplier<A> change) {
    return run(caller, Audit.describe(request), change);
  }

  public static <A> A run(Caller caller, List<String> descriptions, Supplier<A> change) {
    return run(change, isCertain -> descriptions.forEach(
        isCertain ? one -> Audit.changed(caller, one) : one -> Audit.mayHaveChanged(caller, one)));
  }

  /** @param log writes the entry; its argument is false if the outcome is unknown */
  public static <A> A run(Supplier<A> change, Consumer<Boolean> log) {
    A result;
    try {
      result = change.get();
    } catch (OttlaException e) {
      if (e.code().outcome() == Outcome.UNKNOWN) {
        log.accept(false);
      }
      throw e;
    }
    log.accept(true);
    return result;
  }
}
