package io.ottla.broker.http.api.docs;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A shorthand for the parts of an OpenAPI operation that would need deeply nested Swagger annotations. Examples are
 * JSON, and may use single quotes. They refer to brokers 101 to 103, which {@link Examples} replaces with the cluster's
 * broker ids. A request may name only the topics, groups and users that {@link HarmlessExamples} renames.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiDoc {
  /** The schema of a request body that is parsed without data binding. */
  Class<?> body() default Void.class;

  /** Whether a body causes no warning although it has no effect, because clients of another product send one. */
  boolean ignoresBody() default false;

  /** On a method, an example of the request body. On a record, the example for all responses of that type. */
  String example() default "";

  ExampleObject[] examples() default {};

  /** The headers of a successful response. */
  ResponseHeader[] headers() default {};

  /** The formats in which a successful response contains records. Swagger UI requests the first. */
  EmbeddedFormat[] records() default {};

  /** The errors that are specific to this operation. {@link ErrorResponse#addAll} adds the common errors. */
  ErrorResponse[] errors() default {};
}
