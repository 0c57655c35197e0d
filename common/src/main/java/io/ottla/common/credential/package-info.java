/**
 * How nodes of one cluster prove to each other that they belong to it: secrets, sessions, and what each request
 * carries. Pure.
 */
@NullMarked
package io.ottla.common.credential;

import org.jspecify.annotations.NullMarked;
