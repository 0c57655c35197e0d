package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** Copies the request headers that the parameter {@code store_headers} names, such as a webhook's signature. */
final class StoredHeaders {
  static final String PARAMETER = QueryParameters.STORE_HEADERS;
  /** Without an underscore after {@code ce}, which is the prefix of stored CloudEvents attributes. */
  private static final Pattern NAME = Pattern.compile("(?!ce_)[a-z0-9][a-z0-9_.-]*");
  /** Credentials are recognized by name, which also covers those of proxies and of webhook providers. */
  private static final Pattern CREDENTIAL = Pattern.compile("^ottla-|authorization|cookie|api[-_]?key|access[-_]?key"
      + "|passw|secret|credential|jwt|oidc|(?<!idempotency-)token");

  private StoredHeaders() {
  }

  /**
   * Returns the named headers that the request has, with their names in lower case.
   *
   * @throws OttlaException INVALID_REQUEST if a name is malformed or is that of a credential
   */
  static List<Header> of(HttpServletRequest request) {
    List<Header> headers = new ArrayList<>();
    QueryParameters.storedHeaders(request).stream()
        .filter(name -> !name.equals(RawRecordHeaders.CONTENT_TYPE)) // which is always stored
        .forEach(name -> {
          requireStorable(name);
          Collections.list(request.getHeaders(name))
              .forEach(value -> headers.add(new Header(name, value.getBytes(ISO_8859_1))));
        });
    return headers;
  }

  private static void requireStorable(String name) {
    if (!NAME.matcher(name).matches()) {
      throw ErrorCode.INVALID_REQUEST.exception("Query parameter '" + PARAMETER + "' must be names of request headers, "
          + "separated by commas, such as webhook-id,webhook-signature.");
    }
    if (CREDENTIAL.matcher(name).find()) {
      throw ErrorCode.INVALID_REQUEST.exception("The header " + name + " may contain a credential, which every "
          + "consumer of the topic could read. Remove it from '" + PARAMETER + "'.");
    }
  }
}
