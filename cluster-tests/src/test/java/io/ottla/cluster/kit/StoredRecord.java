package io.ottla.cluster.kit;

/** A record as a consumer received it. */
public record StoredRecord(int partition, long offset, String key, String value) {}
