package io.ottla.broker.http.api.records.produce;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The OpenAPI description of the query parameters that {@link SchemaOptions} reads. */
@Retention(RetentionPolicy.RUNTIME)
@Parameters({
    @Parameter(name = "value_schema_id", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
        description = "An id or `latest`: encodes JSON values with this schema from the registry. The default on a "
            + "typed topic is `latest`, which selects the newest live version that a value fits."),
    @Parameter(name = "value_message", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
        description = "The Protobuf message of the values. The default is the schema's first message; with `latest`, "
            + "that of the subject's oldest version."),
    @Parameter(name = "key_schema_id", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
        description = "Like `value_schema_id`, for the keys. `latest` never selects an earlier version, unless the "
            + "topic sets `key.schema.version`."),
    @Parameter(name = "key_message", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
        description = "Like `value_message`, for the keys. The default is always the schema's first message.")})
public @interface SchemaParameters {}
