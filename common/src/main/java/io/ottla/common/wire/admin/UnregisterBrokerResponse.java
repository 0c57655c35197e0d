package io.ottla.common.wire.admin;

/** @param metadataIndex index of the entry that removed it */
public record UnregisterBrokerResponse(long metadataIndex) implements AdminResponse {}
