package io.ottla.broker.http.api.options;

import io.ottla.broker.http.api.ApiJson;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.GuardDocs;
import io.ottla.broker.http.api.docs.QueryOrBody;
import io.ottla.broker.http.api.docs.QueueTopic;
import io.ottla.broker.http.api.docs.RecordSchemas;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;

/**
 * The options of one route, read from the annotations from which the OpenAPI document is generated. A route's
 * annotations are read once, when it first receives a request with options.
 *
 * <p>A hidden {@link Parameter} declares an option of the product that the route imitates. The route accepts it without
 * applying it, and {@code allowableValues} lists the values for which that gives the same result.
 */
final class RouteOptions {
  private static final Map<Method, RouteOptions> KNOWN = new ConcurrentHashMap<>();

  private final Map<String, Option> query = new LinkedHashMap<>();
  private final Map<String, Option> foreign = new HashMap<>();
  private final Set<String> repeatable = new HashSet<>();
  private final Set<String> headers = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, String> fields = new LinkedHashMap<>();
  private final boolean strict;
  private final Set<String> selectors;
  private boolean takesBody;

  private RouteOptions(Method handler) {
    strict = Strictness.appliesTo(handler);
    selectors = Strictness.selectorsOf(handler);
    addAll(handler.getAnnotations());
    for (java.lang.reflect.Parameter argument : handler.getParameters()) {
      RequestParam named = argument.getAnnotation(RequestParam.class);
      if (named != null && argument.getType() != Map.class) {
        String name = named.name() + named.value();
        query.put(name.isEmpty() ? argument.getName() : name, Option.of(argument.getType(), null));
      } else if (argument.isAnnotationPresent(RequestBody.class)) {
        addBody(argument.getType());
        if (handler.isAnnotationPresent(QueryOrBody.class)) {
          addScalarFieldsToQuery(argument.getType());
        }
      }
    }
    if (QueueTopic.appliesTo(handler)) {
      query.put(QueueTopic.PARAMETER, Option.of(String.class, null));
    }
  }

  static RouteOptions of(Method handler) {
    return KNOWN.computeIfAbsent(handler, RouteOptions::new);
  }

  /** Returns the query parameters that the route applies. */
  Map<String, Option> query() {
    return Collections.unmodifiableMap(query);
  }

  /** Returns the declaration of another product's query parameter, or null. */
  @Nullable
  Option foreign(String name) {
    return foreign.get(name);
  }

  boolean isRepeatable(String name) {
    return repeatable.contains(name);
  }

  /** Returns the names of the request headers, in a set that ignores case. */
  Set<String> headers() {
    return Collections.unmodifiableSet(headers);
  }

  /** Maps each field of the body to "", or to the name of the array whose elements have the field. */
  Map<String, String> fields() {
    return Collections.unmodifiableMap(fields);
  }

  /** Returns whether the route rejects a request with an option that it does not apply. */
  boolean isStrict() {
    return strict;
  }

  /** Returns whether a client could use an option with this name to limit the records that the route returns. */
  boolean isSelector(String name) {
    return selectors.contains(name.toLowerCase(Locale.ROOT));
  }

  boolean takesBody() {
    return takesBody;
  }

  /** Returns the name of a record component in JSON. */
  static String fieldName(RecordComponent component) {
    Schema schema = component.getAccessor().getAnnotation(Schema.class);
    return schema == null || schema.name().isEmpty() ? ApiJson.fieldName(component) : schema.name();
  }

  private void addAll(Annotation... annotations) {
    for (Annotation annotation : annotations) {
      switch (annotation) {
        case Parameter parameter -> add(parameter);
        case Parameters parameters -> addAll(parameters.value());
        case Operation operation -> {
          addAll(operation.parameters());
          addAll(operation.requestBody());
          headers.addAll(GuardDocs.requestHeaders(operation.operationId()));
        }
        case io.swagger.v3.oas.annotations.parameters.RequestBody body when body.content().length > 0 ->
            addBody(typeOf(body.content()[0].schema()));
        case ApiDoc doc when doc.body() != Void.class || doc.ignoresBody() -> addBody(doc.body());
        case QueryOrBody _ -> takesBody = true;
        default -> {
          if (annotation.annotationType().getName().startsWith("io.ottla.")) {
            addAll(annotation.annotationType().getAnnotations());
          }
        }
      }
    }
  }

  private void add(Parameter parameter) {
    if (parameter.in() == ParameterIn.HEADER) {
      headers.add(parameter.name());
    } else if (parameter.in() == ParameterIn.QUERY) {
      (parameter.hidden() ? foreign : query).put(parameter.name(), Option.of(String.class, parameter.schema()));
      Schema element = parameter.array().schema();
      if (element.implementation() != Void.class || !element.type().isEmpty()) {
        repeatable.add(parameter.name());
      }
    }
  }

  private void addBody(Class<?> body) {
    takesBody = true;
    components(body).forEach(field -> fields.put(fieldName(field), ""));
    for (RecordComponent array : components(body)) {
      components(elementType(array)).forEach(field -> fields.putIfAbsent(fieldName(field), fieldName(array)));
    }
  }

  private void addScalarFieldsToQuery(Class<?> body) {
    components(body).stream().filter(field -> Option.isScalar(field.getType())).forEach(field -> query
        .put(fieldName(field), Option.of(field.getType(), field.getAccessor().getAnnotation(Schema.class))));
  }

  private static List<RecordComponent> components(Class<?> type) {
    return type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
  }

  private static Class<?> elementType(RecordComponent field) {
    ArraySchema array = field.getAccessor().getAnnotation(ArraySchema.class);
    if (array != null && !array.schema().ref().isEmpty()) {
      return typeOf(array.schema());
    }
    return field.getGenericType() instanceof ParameterizedType list && list.getRawType() == List.class
        && list.getActualTypeArguments()[0] instanceof Class<?> element ? element : Void.class;
  }

  private static Class<?> typeOf(Schema schema) {
    return schema.ref().isEmpty() ? schema.implementation() : RecordSchemas.typeOf(schema.ref());
  }
}
