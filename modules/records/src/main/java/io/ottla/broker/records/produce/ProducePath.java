package io.ottla.broker.records.produce;

import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.records.typed.RecordValidator;

/**
 * The services that take a client's batches to the leaders.
 *
 * @param router forwards batches on behalf of the client
 */
public record ProducePath(LeaderRouter router, BatchSender sender, RecordValidator schemas) {}
