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
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Raises the metadata level of an existing cluster to {@link #TARGET}, the lowest level at which this version serves
 * clients. The migration is one log entry, so a crash leaves it either complete or not started.
 *
 * <p>Until then, older nodes may still serve clients and replay the log. The active controller therefore only keeps the
 * cluster available: it registers and fences brokers, changes ISRs, elects leaders and allocates producer ids.
 */
public final class Migration {
  static final int TARGET = MetadataLevel.RELEASE_0_4;
  /** A node that supports this level does not serve clients below the target, so it needs the migration. */
  private static final int REQUIRED_SUPPORT = MetadataLevel.RELEASE_0_5;

  private Migration() {
  }

  /** Returns whether the cluster needs the migration. A new cluster does not, although it has the same level. */
  public static boolean isPending(MetadataImage image) {
    return image.level() < TARGET && !FeatureControl.needsBootstrap(image);
  }

  /**
   * Decides the automatic migration. The result is whether this decision migrates the cluster. A rejection names the
   * node that prevents the migration.
   *
   * @param voters all voters, including this controller
   */
  static Decision<Boolean> decide(MetadataImage image, List<Node> voters) {
    if (!isPending(image)) {
      return Decision.accept(List.of(), false, image.index());
    }
    return obstacle(image, voters)
        .map(reason -> Decision.<Boolean>reject(ErrorCode.UNSUPPORTED_LEVEL, reason + " " + remedy(image),
            image.index()))
        .orElseGet(() -> Decision.accept(records(image), true, image.index()));
  }

  private static Optional<String> obstacle(MetadataImage image, List<Node> voters) {
    List<Integer> silent = new ArrayList<>();
    for (Node voter : voters) {
      FeatureRange levels = voter.levels();
      if (levels == null) {
        silent.add(voter.id());
      } else if (!levels.includes(REQUIRED_SUPPORT)) {
        return Optional.of("Controller " + voter.id() + " runs an older version.");
      }
    }
    if (2 * silent.size() >= voters.size()) {
      return Optional.of("The controllers " + silent + " do not respond.");
    }
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() && !FeatureControl.levels(broker.features()).includes(REQUIRED_SUPPORT)) {
        return Optional.of("Broker " + broker.brokerId() + " is unfenced and registered with an older version. If it "
            + "has stopped, no action is needed: the migration continues when the broker's session expires.");
      }
    }
    return Optional.empty();
  }

  /** Returns the records of the migration, or none if the cluster has reached the target. */
  static List<MetadataRecord> records(MetadataImage image) {
    if (image.level() >= TARGET) {
      return List.of();
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new FeatureLevel(MetadataLevel.FEATURE, TARGET));
    // These two settings keep the meaning of the message paths and ids in stored Protobuf records.
    records.add(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.COUNT_MAP_ENTRIES.name(), "true"));
    long highestId = image.registry().nextId() - 1;
    if (highestId > 0) {
      records.add(new ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.FIRST_MESSAGE_MAX_ID.name(),
          Long.toString(highestId)));
    }
    return records;
  }

  /**
   * Rejects a request below the target level, unless an operator needs it to keep a partition available or to raise the
   * level.
   *
   * @throws OttlaException UNSUPPORTED_LEVEL with the remedy
   */
  static void admit(MetadataImage image, AdminRequest<?> request) {
    boolean needed = switch (request) {
      case UpdateFeaturesRequest update -> update.level() == null || update.level() >= TARGET;
      case ElectLeadersRequest _,UnregisterBrokerRequest _ -> true;
      default -> false;
    };
    if (image.level() < TARGET && !needed) {
      throw ErrorCode.UNSUPPORTED_LEVEL.exception("The active controller cannot make this change. " + remedy(image));
    }
  }

  private static String remedy(MetadataImage image) {
    return "The cluster has " + MetadataLevel.FEATURE + " " + image.level() + ", and this version requires " + TARGET
        + ". Run `ottla features upgrade` while all brokers run version 0.4, or stop all nodes and start them with "
        + "this version.";
  }
}
