package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.RecordSchemas.ProduceResponse;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The OpenAPI description that both produce endpoints share. */
@Retention(RetentionPolicy.RUNTIME)
@Parameters({
    @Parameter(name = "acks", in = ParameterIn.QUERY,
        description = "Wait for `all` in-sync replicas, only for the leader (`1`), or not at all (`0`).",
        schema = @Schema(implementation = String.class, allowableValues = {"all", "1", "0"}, defaultValue = "all")),
    @Parameter(name = "timeout", in = ParameterIn.QUERY,
        description = "The milliseconds after which a record is reported with an unknown outcome (50003).",
        schema = @Schema(implementation = Integer.class, minimum = "1")),
    @Parameter(name = "async", in = ParameterIn.QUERY,
        description = "If true, the broker accepts the records and returns 204 without results.",
        schema = @Schema(implementation = Boolean.class, defaultValue = "false")),
    @Parameter(name = "text_keys", in = ParameterIn.QUERY,
        description = "Whether a string key in the JSON format is stored without its quotes. With `application/json`, "
            + "the default follows the topic's `key.format`. Otherwise it is false.",
        schema = @Schema(implementation = Boolean.class)),
    @Parameter(name = "encode", in = ParameterIn.QUERY,
        description = "In the binary and text formats: the parts that hold JSON, which a schema encodes.",
        schema = @Schema(implementation = String.class, allowableValues = {"key", "value", "key,value"}))})
@RequestBody(required = true, content = {
    @Content(mediaType = MediaTypes.JSON, schema = @Schema(ref = "ProduceRequest"), examples = {
        @ExampleObject(name = "keyed", summary = "Two records with keys",
            value = "{'records':[{'key':'user-7','value':{'amount':12}},{'key':'user-8','value':{'amount':3}}]}"),
        @ExampleObject(name = "everything", summary = "All fields of a record", value = """
            {"records":[{"key":"user-7","value":{"amount":12},"partition":0,"timestamp":null,
            "headers":{"trace":"abc","empty":null}}]}"""),
        @ExampleObject(name = "tombstone", summary = "Delete a key from a compacted topic",
            value = "{'records':[{'key':'user-8','value':null}]}")}),
    @Content(mediaType = "application/vnd.kafka.json.v2+json", schema = @Schema(ref = "ProduceRequest"),
        examples = @ExampleObject("{'records':[{'key':'user-7','value':{'amount':12}}]}")),
    @Content(mediaType = "application/vnd.kafka.binary.v2+json", schema = @Schema(ref = "ProduceRequest"),
        examples = @ExampleObject("{'records':[{'key':'dXNlci03','value':'aGVsbG8='}]}")),
    @Content(mediaType = "application/vnd.kafka.text.v2+json", schema = @Schema(ref = "ProduceRequest"),
        examples = @ExampleObject("{'records':[{'key':'user-7','value':'hello'}]}")),
    @Content(mediaType = EnvelopeFormat.AVRO, schema = @Schema(ref = "ProduceRequest"), examples = @ExampleObject("""
        {"value_schema":"{\\"type\\":\\"long\\"}","records":[{"value":12}]}""")),
    @Content(mediaType = EnvelopeFormat.PROTOBUF, schema = @Schema(ref = "ProduceRequest")),
    @Content(mediaType = EnvelopeFormat.JSON_SCHEMA, schema = @Schema(ref = "ProduceRequest"))})
@ApiResponse(responseCode = "200", description = "One entry per record. A record with an `error_code` was not "
    + "written, unless its `outcome` is unknown: then it may have been written.",
    content = @Content(mediaType = MediaTypes.V2, schema = @Schema(implementation = ProduceResponse.class)))
@ApiResponse(responseCode = "204", description = "With `async=true`: the broker has accepted the records.")
@interface ProduceOperation {}
