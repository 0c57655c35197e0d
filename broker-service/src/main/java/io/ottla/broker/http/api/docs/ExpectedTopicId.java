package io.ottla.broker.http.api.docs;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.UUID;

/** Declares the query parameter that keeps a deletion from reaching a later topic of the same name. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Parameter(name = ExpectedTopicId.NAME, in = ParameterIn.QUERY, schema = @Schema(implementation = UUID.class),
    description = "The expected ID of the topic, from the header `Topic-Id`. If the topic has another ID, nothing is "
        + "deleted, and the response is 404 (40403).")
public @interface ExpectedTopicId {
  String NAME = "topic_id";
}
