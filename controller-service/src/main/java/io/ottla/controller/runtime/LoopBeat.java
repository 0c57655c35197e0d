package io.ottla.controller.runtime;

/**
 * The liveness of one of the controller's threads.
 *
 * @param thread the thread's name
 * @param ageMs milliseconds since the thread last ran an iteration of its loop
 */
public record LoopBeat(String thread, long ageMs) {}
