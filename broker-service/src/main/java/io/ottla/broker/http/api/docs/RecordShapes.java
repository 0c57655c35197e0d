package io.ottla.broker.http.api.docs;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.ApiJson;
import io.swagger.v3.core.converter.AnnotatedType;
import io.swagger.v3.core.converter.ModelConverter;
import io.swagger.v3.core.converter.ModelConverterContext;
import io.swagger.v3.core.jackson.ModelResolver;
import io.swagger.v3.core.util.Json31;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.Schema;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;

/**
 * A Swagger model resolver that derives OpenAPI schemas from Java records, with the field names that appear on the
 * wire. Every component is required unless it has {@code @JsonInclude} or is a {@code @Nullable} component of a
 * request. {@link Required} overrides this rule.
 */
public final class RecordShapes extends ModelResolver {
  private static final String REFERENCE = "#/components/schemas/";

  /** Lists the fields that a record's OpenAPI schema marks as required, instead of deriving them from annotations. */
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Required {
    String[] value();
  }

  public RecordShapes() {
    super(mapper());
    openapi31(true);
  }

  private static ObjectMapper mapper() {
    return Json31.mapper().rebuild().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
  }

  @Override
  public @Nullable Schema<?> resolve(AnnotatedType type, ModelConverterContext context, Iterator<ModelConverter> next) {
    Schema<?> resolved = super.resolve(type, context, next);
    Class<?> raw = _mapper.constructType(type.getType()).getRawClass();
    if (resolved != null && raw.isRecord()) {
      String reference = resolved.get$ref();
      Schema<?> shape = reference == null
          ? resolved
          : context.getDefinedModels().get(reference.substring(REFERENCE.length()));
      if (shape != null && shape.getProperties() != null) {
        complete(shape, raw.getRecordComponents(), raw.getName().contains("Request"));
        if (raw.isAnnotationPresent(Required.class)) {
          shape.setRequired(List.of(raw.getAnnotation(Required.class).value()));
        }
        if (raw.isAnnotationPresent(ApiDoc.class)) {
          shape.setExample(Examples.parse(raw.getAnnotation(ApiDoc.class).example()));
        }
      }
    }
    return resolved;
  }

  private static void complete(Schema<?> shape, RecordComponent[] components, boolean request) {
    @SuppressWarnings("rawtypes")
    Map<String, Schema> properties = shape.getProperties();
    List<String> required = new ArrayList<>();
    for (RecordComponent component : components) {
      String name = ApiJson.fieldName(component);
      if (component.getAccessor().isAnnotationPresent(JsonInclude.class)) {
        continue;
      }
      boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
      if (!nullable || !request) {
        required.add(name);
      }
      if (component.getAnnotatedType() instanceof AnnotatedParameterizedType list && component.getType() == List.class
          && list.getAnnotatedActualTypeArguments()[0].isAnnotationPresent(Nullable.class)) {
        properties.computeIfPresent(name, (key, property) -> withNullElements(property));
      }
      if (nullable || component.getType() == Optional.class) {
        properties.computeIfPresent(name, (key, property) -> orNull(property));
      }
    }
    shape.setRequired(required);
  }

  private static Schema<?> withNullElements(Schema<?> array) {
    return array.items(orNull(array.getItems()));
  }

  private static Schema<?> orNull(Schema<?> property) {
    Schema<?> nothing = new JsonSchema();
    nothing.setTypes(Set.of("null"));
    if (property.get$ref() != null) {
      Schema<?> either = new JsonSchema().description(property.getDescription());
      property.setDescription(null);
      return either.addOneOfItem(property).addOneOfItem(nothing);
    }
    if (property.getOneOf() == null) {
      property.addType("null");
    }
    return property;
  }
}
