package io.ottla.broker.http.api.v3.request;

import jakarta.validation.Payload;

/**
 * Marks constraints whose violation is answered with 422 instead of 400: the body is understood and asks for nothing.
 */
public interface Incomplete extends Payload {}
