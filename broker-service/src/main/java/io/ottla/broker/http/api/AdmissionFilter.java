package io.ottla.broker.http.api;

import io.ottla.broker.admission.ConcurrencyLimiter.Permit;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A servlet filter for admission control ({@link io.ottla.broker.admission}). Before the body is read, it rejects a
 * request that is too large (413), was queued for too long (429) or does not fit into the memory budget (503).
 */
public final class AdmissionFilter extends HttpFilter {
  /** Request attribute with the request's share of the memory budget. */
  static final String MEMORY = "io.ottla.memory";

  private final long maxBodyBytes;
  private final MemoryBudget budget;
  private final UnreadBodies unread;

  public AdmissionFilter(long maxBodyBytes, MemoryBudget budget) {
    this.maxBodyBytes = maxBodyBytes;
    this.budget = budget;
    this.unread = new UnreadBodies(budget.limit(), System::nanoTime);
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Permit permit = (Permit) request.getAttribute(AnyHostProtocol.PERMIT);
    try (HeldMemory memory = budget.open(use(request));
        var _ = budget.slowClients().watch(AnyHostProtocol.connection(request), memory::bytes)) {
      request.setAttribute(MEMORY, memory);
      OttlaException rejection = admit(request, permit, memory);
      if (rejection == null) {
        chain.doFilter(request, response);
      } else {
        ErrorResponseWriter.write(request, response, rejection);
      }
    }
    permit.responded();
    if (UnreadBodies.isPending(request)) {
      permit.release();
      unread.drain(request, response);
    }
  }

  /** Counts an admitted request's memory and permit towards a user's shares, unless the principal is null. */
  static void chargeTo(HttpServletRequest request, @Nullable String principal) {
    ApiFilter.memory(request).chargeTo(principal);
    if (request.getAttribute(AnyHostProtocol.PERMIT) instanceof Permit permit) {
      permit.chargeTo(principal);
    }
  }

  /** A receive or another queue request without a body is a read, so that waiting workers cannot starve producers. */
  static MemoryUse use(HttpServletRequest request) {
    String path = request.getRequestURI();
    boolean queueRead = ApiPath.isQueue(path)
        && (request.getContentLengthLong() <= 0 || ApiPath.normalise(path).endsWith("/receive"));
    return ApiFilter.isRead(request) || queueRead ? MemoryUse.READ : MemoryUse.PRODUCE;
  }

  /** Applies admission control. Returns the error to send, or null if the request is admitted. */
  private @Nullable OttlaException admit(HttpServletRequest request, Permit permit, HeldMemory memory)
      throws IOException {
    permit.allowExpiry();
    boolean produce = request.getMethod().equals("POST") && (request.getRequestURI().startsWith("/topics/")
        || ApiPath.normalise(request.getRequestURI()).equals("/transactions"));
    if (!produce) {
      permit.release(); // long polls and streams must not block produce requests
    }
    if (request.getContentLengthLong() > maxBodyBytes) {
      return BodyReader.tooLarge(maxBodyBytes);
    }
    if (produce && permit.timedOut()) {
      unread.drainBeforeResponse(request);
      return permit.reject(ForwardedHeaders.isProxied(request));
    }
    // Health probes bypass the memory budget, because a broker that is merely busy must not be restarted.
    return memory.tryHold(MemoryBudget.REQUEST_BYTES) || ApiFilter.isProbe(request) ? null : HeldMemory.busy();
  }
}
