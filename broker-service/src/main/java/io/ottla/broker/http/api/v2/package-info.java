/** The v2 API of Kafka's REST proxies: producing and reading records, consumers, and topic and broker metadata. */
@NullMarked
package io.ottla.broker.http.api.v2;

import org.jspecify.annotations.NullMarked;
