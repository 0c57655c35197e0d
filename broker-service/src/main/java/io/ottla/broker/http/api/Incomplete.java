package io.ottla.broker.http.api;

import jakarta.validation.Payload;

/** Marks a constraint whose violation returns 422 instead of 400: the body is well-formed but requests nothing. */
public interface Incomplete extends Payload {}
