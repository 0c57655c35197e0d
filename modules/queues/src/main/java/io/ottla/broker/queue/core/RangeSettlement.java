package io.ottla.broker.queue.core;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;

/** An action on a range of leases. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
@JsonPropertyOrder({"range", "action"})
public record RangeSettlement(LeaseRange range, ShareAction action) {}
