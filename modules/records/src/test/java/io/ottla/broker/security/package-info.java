@NullMarked
package io.ottla.broker.security;

import org.jspecify.annotations.NullMarked;
