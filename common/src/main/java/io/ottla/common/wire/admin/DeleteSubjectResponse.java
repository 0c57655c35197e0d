package io.ottla.common.wire.admin;

import java.util.List;

/** The response to a {@link DeleteSubjectRequest}, with the deleted versions in ascending order. */
public record DeleteSubjectResponse(List<Integer> versions, long metadataIndex) implements AdminResponse {}
