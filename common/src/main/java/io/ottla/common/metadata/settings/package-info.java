/** The topic, broker and cluster settings that the metadata log stores: names, defaults and valid values. */
@NullMarked
package io.ottla.common.metadata.settings;

import org.jspecify.annotations.NullMarked;
