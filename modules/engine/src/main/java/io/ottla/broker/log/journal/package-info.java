/** The write-ahead journal that the logs of one directory share: its files, entries and scan. */
@NullMarked
package io.ottla.broker.log.journal;

import org.jspecify.annotations.NullMarked;
