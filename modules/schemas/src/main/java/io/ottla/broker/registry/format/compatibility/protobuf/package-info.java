/** The compatibility rules for Protobuf schemas, on a model that needs no library. */
@NullMarked
package io.ottla.broker.registry.format.compatibility.protobuf;

import org.jspecify.annotations.NullMarked;
