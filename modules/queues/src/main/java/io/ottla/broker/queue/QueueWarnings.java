package io.ottla.broker.queue;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The warnings for a queue or a subscription whose settings are valid, but probably not what the client wants. */
final class QueueWarnings {
  private QueueWarnings() {
  }

  static List<String> of(QueueDefinition queue, MetadataImage image) {
    List<String> warnings = new ArrayList<>();
    Map<String, String> ofGroup = image.configs(ConfigResource.group(queue.name()));
    List<String> overridden = ShareGroupConfigs.valuesOf(queue).entrySet().stream()
        .filter(own -> !own.getValue().equals(ofGroup.getOrDefault(own.getKey(), own.getValue())))
        .map(Map.Entry::getKey).sorted().toList();
    if (!overridden.isEmpty()) {
      warnings.add("The settings of this " + queue.kind().label() + " override these settings of the group with its "
          + "name: " + String.join(", ", overridden) + ".");
    }
    LossRisk.of(image, queue).forEach(risk -> warnings.add(risk.message("this " + queue.kind().label())));
    return warnings;
  }
}
