/** The REST client that the commands use. It distinguishes rejected requests from requests whose outcome is unknown. */
@NullMarked
package io.ottla.cli.client;

import org.jspecify.annotations.NullMarked;
