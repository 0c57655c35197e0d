package io.ottla.broker.http.api.docs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a route that accepts its options both in the query and in the body. If the route declares a body, the fields
 * with a number, a boolean or a string are also query parameters. Otherwise, its query parameters are also the fields
 * of an optional body. The declared place takes precedence, and an invalid value in the other place is never applied.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QueryOrBody {}
