/**
 * The interfaces through which the replication state machine reads broker registrations and raises alarms. Tests
 * implement them with fakes.
 */
@NullMarked
package io.ottla.broker.replica.port;

import org.jspecify.annotations.NullMarked;
