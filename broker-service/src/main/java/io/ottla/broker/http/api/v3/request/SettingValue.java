package io.ottla.broker.http.api.v3.request;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import io.ottla.common.error.ErrorCode;
import java.io.IOException;

/** The value of a setting: they are kept as text, and people write numbers and booleans as such. */
final class SettingValue extends StdScalarDeserializer<String> {
  private static final long serialVersionUID = 1L;

  SettingValue() {
    super(String.class);
  }

  @Override
  public String deserialize(JsonParser json, DeserializationContext context) throws IOException {
    if (!json.currentToken().isScalarValue()) {
      throw ErrorCode.MALFORMED_BODY.exception("'" + json.currentName() + "' must be a string, a number or a boolean; "
          + "a list is "
          + "written as one string, such as \"compact,delete\".");
    }
    return json.getText();
  }
}
