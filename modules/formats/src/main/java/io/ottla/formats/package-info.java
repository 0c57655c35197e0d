/**
 * Conversions between user input and record keys and values, shared by the brokers' REST API and the CLI. This package
 * does no I/O.
 */
@NullMarked
package io.ottla.formats;

import org.jspecify.annotations.NullMarked;
