/**
 * Live tails: reads that stay open and stream each record as soon as it is committed. {@link TailCursor} is the pure
 * state machine, {@link TopicTail} runs the reads, and a protocol implements {@link TailOutput}.
 */
@NullMarked
package io.ottla.broker.records.tail;

import org.jspecify.annotations.NullMarked;
