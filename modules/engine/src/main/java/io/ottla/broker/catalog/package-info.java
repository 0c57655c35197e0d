/**
 * The broker's copy of the cluster metadata. The broker observes the metadata log: it fetches committed entries from
 * any controller and publishes the resulting image.
 */
@NullMarked
package io.ottla.broker.catalog;

import org.jspecify.annotations.NullMarked;
