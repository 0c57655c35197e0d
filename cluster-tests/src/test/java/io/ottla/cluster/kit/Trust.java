package io.ottla.cluster.kit;

import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/** The certificate that the clients of a cluster with TLS trust, as a PEM file and as a context. */
public record Trust(Path certificate, SSLContext context) {}
