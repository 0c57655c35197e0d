/**
 * What clients may do, decided and noted on whichever node it happens. What an access control list means is said in
 * {@link io.ottla.common.security}.
 */
@NullMarked
package io.ottla.common.access;

import org.jspecify.annotations.NullMarked;
