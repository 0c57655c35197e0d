package io.ottla.controller.runtime;

/** The time since the named controller thread last ran an iteration of its loop, for liveness checks. */
public record LoopBeat(String thread, long ageMs) {}
