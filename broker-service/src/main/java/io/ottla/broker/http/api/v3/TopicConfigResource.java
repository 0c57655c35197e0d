package io.ottla.broker.http.api.v3;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A setting in force for a topic.
 *
 * @param synonyms where the value could come from, the strongest first
 * @param warning why the value that the topic sets is not in force, absent when it is
 */
public record TopicConfigResource(String kind, Metadata metadata, String clusterId, String topicName, String name,
    String value, boolean isDefault, boolean isReadOnly, boolean isSensitive, ConfigSource source,
    List<ConfigSynonym> synonyms,
    @Schema(
        description = "Why the value that the topic sets has no effect; absent when it has.") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning) {}
