package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.RecordSchemas;
import io.ottla.broker.http.api.docs.RecordSchemas.ProduceResponse;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.Parameters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** The OpenAPI description that both endpoints for bodies without an envelope share. */
@Retention(RetentionPolicy.RUNTIME)
@Parameters({
    @Parameter(name = "split", in = ParameterIn.QUERY,
        description = "Overrides the Content-Type: `none` stores the body as one record, byte for byte, and `lines` "
            + "stores each line that is not empty.",
        schema = @Schema(implementation = String.class, allowableValues = {"none", "lines"})),
    @Parameter(name = "key_field", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
        description = "The field of each JSON value that is the record's key, such as `customer.id`."),
    @Parameter(name = "text_keys", in = ParameterIn.QUERY,
        description = "Whether a string in `key_field` is stored without its quotes. The default follows the topic's "
            + "`key.format`.",
        schema = @Schema(implementation = Boolean.class)),
    @Parameter(name = "acks", in = ParameterIn.QUERY,
        description = "Wait for `all` in-sync replicas, only for the leader (`1`), or not at all (`0`).",
        schema = @Schema(implementation = String.class, allowableValues = {"all", "1", "0"}, defaultValue = "all")),
    @Parameter(name = "timeout", in = ParameterIn.QUERY,
        description = "The milliseconds after which a record is reported with an unknown outcome (50003).",
        schema = @Schema(implementation = Integer.class, minimum = "1")),
    @Parameter(name = "async", in = ParameterIn.QUERY,
        description = "If true, the broker accepts the records and returns 204 without results.",
        schema = @Schema(implementation = Boolean.class, defaultValue = "false")),
    @Parameter(name = RawRecordHeaders.KEY, in = ParameterIn.HEADER, schema = @Schema(implementation = String.class),
        description = "The key of every record, as UTF-8 text. Use `Record-Key-Base64` for a key that is not ASCII, "
            + "because many HTTP clients change such a header."),
    @Parameter(name = RawRecordHeaders.KEY_BASE64, in = ParameterIn.HEADER,
        schema = @Schema(implementation = String.class),
        description = "Instead of `Record-Key`: the key of every record, in base64."),
    @Parameter(name = RawRecordHeaders.TIMESTAMP, in = ParameterIn.HEADER,
        schema = @Schema(implementation = String.class),
        description = RecordSchemas.TIME + " The default is the time of arrival."),
    @Parameter(name = RecordFields.TOMBSTONE, in = ParameterIn.HEADER, schema = @Schema(implementation = Boolean.class),
        description = "If true, the request produces one record without a value, and the body must be empty."),
    @Parameter(name = RecordFields.DELAY, in = ParameterIn.HEADER, schema = @Schema(implementation = Long.class),
        description = "The milliseconds after which queues and subscriptions deliver the records."),
    @Parameter(name = RecordFields.DELIVER_AT, in = ParameterIn.HEADER, schema = @Schema(implementation = String.class),
        description = "Instead of `Record-Delay`: the delivery time. " + RecordSchemas.TIME),
    @Parameter(name = SkippingProduce.SKIP, in = ParameterIn.QUERY, schema = @Schema(implementation = Boolean.class),
        description = "If true, the broker writes the valid lines, and counts and drops the others."),
    @Parameter(name = SkippingProduce.DEAD_LETTER_TOPIC, in = ParameterIn.QUERY,
        schema = @Schema(implementation = String.class),
        description = "Like `skip_invalid`, but the invalid lines go to this topic, unchanged and with the reason."),
    @Parameter(name = StoredHeaders.PARAMETER, in = ParameterIn.QUERY,
        array = @ArraySchema(schema = @Schema(implementation = String.class)),
        description = "The request headers to store in every record, such as `webhook-id,webhook-signature`. "
            + "Credentials cannot be stored.")})
@RequestBody(description = "Any media type except `application/vnd.kafka.*`.", content = {
    @Content(mediaType = MediaTypes.JSON, schema = @Schema(description = "Any JSON. An array has one record for each "
        + "element."), examples = {
            @ExampleObject(name = "one", summary = "One record", value = "{'amount':12}"),
            @ExampleObject(name = "array", summary = "Two records", value = "[{'amount':12},{'amount':3}]")}),
    @Content(mediaType = BodyFormat.NDJSON,
        schema = @Schema(implementation = String.class, description = "Each line is one record."),
        examples = @ExampleObject("'one JSON value on each line'")),
    @Content(mediaType = "text/plain", schema = @Schema(implementation = String.class),
        examples = @ExampleObject("'hello'")),
    @Content(mediaType = BodyFormat.EVENT, schema = @Schema(description = "One CloudEvent."),
        examples = @ExampleObject("{'specversion':'1.0','id':'1','source':'/shop','type':'order.placed',"
            + "'partitionkey':'user-7','data':{'amount':12}}")),
    @Content(mediaType = BodyFormat.EVENT_BATCH, schema = @Schema(description = "An array of CloudEvents."),
        examples = @ExampleObject("[{'specversion':'1.0','id':'2','source':'/shop','type':'order.placed',"
            + "'data':{'amount':3}}]")),
    @Content(mediaType = BodyFormat.OCTET_STREAM, schema = @Schema(type = "string", format = "binary"))})
@ApiResponse(responseCode = "200", description = "All records were written, or skipped as invalid.",
    headers = @Header(name = "Location", schema = @Schema(implementation = String.class),
        description = "If the request has one record and its offset is known: the path that returns the record."),
    content = @Content(mediaType = MediaTypes.JSON, schema = @Schema(implementation = ProduceResponse.class)))
@ApiResponse(responseCode = "204", description = "With `async=true`: the broker has accepted the records.")
@interface BodyProduceOperation {}
