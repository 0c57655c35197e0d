package io.ottla.broker.http.api;

import jakarta.validation.Payload;

/**
 * Marks a validation constraint whose violation returns 422 instead of 400, because the body is well-formed but does
 * not request anything.
 */
public interface Incomplete extends Payload {}
