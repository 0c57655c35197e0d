package io.ottla.broker.http.api;

import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.MethodArgumentNotValidException;
import org.springframework.web.bind.WebDataBinder;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.type.LogicalType;

/**
 * Binds {@code @RequestBody} records in place of Spring's message converters. It counts the body against the memory
 * budget and accepts all of the API's encodings. Binding is strict: a quoted number or a misspelled field is rejected
 * with a message that suggests the correction.
 */
public final class JsonBodyResolver implements HandlerMethodArgumentResolver {
  private static final Set<String> SHORT_PATH_TYPES = new TreeSet<>(
      Set.of(MediaTypes.JSON, MediaTypes.V2, "application/vnd.kafka.json.v2+json"));
  private static final ObjectMapper STRICT = ApiJson.mapper()
      .enable(DeserializationFeature.USE_NULL_FOR_MISSING_REFERENCE_VALUES)
      .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
      .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
      .withCoercionConfig(LogicalType.Textual,
          text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
              .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
              .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
      .build();

  private final BodyReader bodies;

  public JsonBodyResolver(BodyReader bodies) {
    this.bodies = bodies;
  }

  @Override
  public boolean supportsParameter(MethodParameter parameter) {
    return parameter.hasParameterAnnotation(RequestBody.class) && parameter.getParameterType().isRecord();
  }

  @Override
  public @Nullable Object resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
      NativeWebRequest web, @Nullable WebDataBinderFactory binders) throws Exception {
    HttpServletRequest request = Objects.requireNonNull(web.getNativeRequest(HttpServletRequest.class));
    boolean required = Objects.requireNonNull(parameter.getParameterAnnotation(RequestBody.class)).required();
    if (required) {
      requireJson(request);
    }
    byte[] body = bodies.read(request);
    if (!required && body.length > 0) {
      requireJson(request);
    }
    Object value = JsonInput.read(body,
        json -> json.nextToken() == null ? null
            : STRICT.readValue(new NullIsNotAbsent(json), parameter.getParameterType()));
    if (value == null) {
      if (required) {
        throw ErrorCode.EMPTY_BODY.exception("The request body is empty.");
      }
      return null;
    }
    WebDataBinder binder = Objects.requireNonNull(binders).createBinder(web, value, "body");
    binder.validate();
    if (binder.getBindingResult().hasErrors()) {
      throw new MethodArgumentNotValidException(parameter, binder.getBindingResult());
    }
    return value;
  }

  /**
   * A parser that rejects an explicit null for a field that may be absent but not null. After binding, a record cannot
   * distinguish the two cases.
   */
  private static final class NullIsNotAbsent extends JsonParserDelegate {
    NullIsNotAbsent(JsonParser json) {
      super(json);
    }

    @Override
    public @Nullable JsonToken nextToken() {
      JsonToken token = super.nextToken();
      if (token == JsonToken.VALUE_NULL && streamReadContext().getParent().inRoot()) {
        JsonErrors.rejectNull(currentName());
      }
      return token;
    }
  }

  /** Rejects a request whose Content-Type is not a JSON type that this path accepts. */
  public static void requireJson(HttpServletRequest request) {
    String type = MediaTypes.essence(request.getContentType());
    if (ApiPath.isV3(request.getRequestURI())) {
      if (!type.equals(MediaTypes.JSON)) {
        throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception("Content-Type must be " + MediaTypes.JSON + ".");
      }
    } else if (!SHORT_PATH_TYPES.contains(type)) {
      throw ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception("Content-Type must be one of " + SHORT_PATH_TYPES + ".");
    }
  }
}
