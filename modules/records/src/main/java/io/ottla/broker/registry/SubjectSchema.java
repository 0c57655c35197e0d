package io.ottla.broker.registry;

/** A version of a subject with its parsed schema. */
public record SubjectSchema(String subject, int version, ResolvedSchema schema) {}
