@NullMarked
package io.ottla.broker.registry.format.protobuf;

import org.jspecify.annotations.NullMarked;
