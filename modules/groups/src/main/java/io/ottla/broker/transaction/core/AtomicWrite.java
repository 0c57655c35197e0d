package io.ottla.broker.transaction.core;

/**
 * The request that a transaction executes, if a broker runs the transaction for an HTTP client.
 *
 * @param keyed whether the request has an idempotency key, so that its outcome must be kept for retries
 * @param fingerprint a hash of the request's content
 * @param attempt a random number that identifies one execution of the request
 * @param server the epoch of the broker that runs the transaction; it is aborted if that broker goes out of service
 */
public record AtomicWrite(boolean keyed, long fingerprint, long attempt, long server) {
  public static final int MAX_RESULT_LENGTH = 65_536;
}
