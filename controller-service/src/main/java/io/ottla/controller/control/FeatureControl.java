package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.OldLevels;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates and generates changes to the cluster's {@link MetadataLevel}. This class is stateless. */
final class FeatureControl {
  private FeatureControl() {
  }

  /** Returns the range of metadata levels in a broker's registered features. */
  static FeatureRange levels(Map<String, FeatureRange> features) {
    return features.getOrDefault(MetadataLevel.FEATURE, OldLevels.ONLY_FIRST);
  }

  /** Returns the highest metadata level that this controller and all registered brokers support. */
  private static int newest(MetadataImage image) {
    return image.brokers().values().stream().mapToInt(broker -> levels(broker.features()).max())
        .reduce(MetadataLevel.SUPPORTED.max(), Math::min);
  }

  /** Returns whether the cluster is new. The first entry of every version has stored the cluster settings. */
  static boolean needsBootstrap(MetadataImage image) {
    return image.level() == OldLevels.FIRST && image.configs(ConfigResource.CLUSTER).isEmpty();
  }

  /** Returns a new cluster's first records: the highest supported metadata level and the administrator, if any. */
  static List<MetadataRecord> bootstrapRecords(@Nullable User administrator) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.SUPPORTED.max()));
    if (administrator != null) {
      records.addAll(SecurityControl.administrator(administrator));
    }
    return records;
  }

  static Decision<UpdateFeaturesResponse> update(MetadataImage image, UpdateFeaturesRequest request) {
    List<Node> controllers = request.controllers() == null ? List.of() : request.controllers();
    List<Node> nodes = new ArrayList<>(controllers);
    for (BrokerRegistration broker : image.brokers().values()) {
      nodes.add(new Node(broker.brokerId(), "broker", levels(broker.features())));
    }
    int newest = controllers.stream().map(Node::levels).mapToInt(levels -> levels == null ? 0 : levels.max())
        .reduce(newest(image), Math::min);
    Integer wanted = request.level();
    if (wanted == null || wanted == image.level()) {
      return Decision.accept(List.of(), new UpdateFeaturesResponse(image.level(), newest, nodes, 0), image.index());
    }
    check(image.level(), wanted, nodes);
    return request.validateOnly()
        ? Decision.accept(List.of(), new UpdateFeaturesResponse(wanted, newest, nodes, 0), image.index())
        : Decision.accept(upgradeRecords(image, wanted),
            new UpdateFeaturesResponse(wanted, newest, nodes, image.index() + 1), image.index());
  }

  private static List<MetadataRecord> upgradeRecords(MetadataImage image, int wanted) {
    List<MetadataRecord> records = new ArrayList<>(Migration.records(image));
    if (wanted >= MetadataLevel.RELEASE_0_5) {
      records.add(new FeatureLevel(MetadataLevel.FEATURE, wanted));
      ClusterConfigs.REMOVED.stream().filter(name -> image.clusterConfig(name).isPresent())
          .forEach(name -> records.add(new ConfigRecord(ConfigResource.CLUSTER, name, null)));
    }
    return records;
  }

  private static void check(int level, int wanted, List<Node> nodes) {
    if (wanted < level) {
      throw unsupportedLevel(MetadataLevel.FEATURE + " is " + level + " and cannot be lowered.");
    }
    for (Node node : nodes) {
      FeatureRange levels = node.levels();
      if (levels == null) {
        throw unsupportedLevel(
            "It is not known whether " + node.role() + " " + node.id() + " supports " + MetadataLevel.FEATURE
                + " " + wanted + ", because it does not respond. Start it, or remove it from the cluster.");
      }
      if (!levels.includes(wanted)) {
        throw unsupportedLevel("The " + node.role() + " " + node.id() + " supports " + MetadataLevel.FEATURE + " "
            + levels
            + ", not " + wanted
            + ". Restart it with the newer version, or remove it from the cluster.");
      }
    }
  }

  private static OttlaException unsupportedLevel(String message) {
    return new OttlaException(ErrorCode.UNSUPPORTED_LEVEL, message);
  }
}
