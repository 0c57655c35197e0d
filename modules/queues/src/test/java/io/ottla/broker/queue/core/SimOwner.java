package io.ottla.broker.queue.core;

import io.ottla.broker.queue.OwnerFixtures;
import io.ottla.broker.queue.QueueOwners;
import io.ottla.broker.queue.SimQueueBroker;
import io.ottla.broker.queue.SimTopics;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The owner of the simulated queue, who repeatedly loses and regains the permission to have dead letters copied. */
final class SimOwner {
  private static final Caller AMY = Caller.user("amy", "10.0.0.1");
  private static final List<Acl> GRANTS = List.of(acl(AclOperation.READ, ResourceType.GROUP, Acl.ANY, Permission.ALLOW),
      acl(AclOperation.READ, ResourceType.TOPIC, Acl.ANY, Permission.ALLOW),
      acl(AclOperation.WRITE, ResourceType.TOPIC, SimTopics.DEAD, Permission.ALLOW));
  private static final Acl DENIAL = acl(AclOperation.ALL, ResourceType.TOPIC, SimTopics.DEAD, Permission.DENY);

  private final SimQueueBroker broker;
  private final String queue;
  private final Random random;
  /** Ends the current revocation, or is null while the owner is authorized. */
  private @Nullable Runnable remedy;
  private int revocations;

  SimOwner(SimQueueBroker broker, String queue, long seed) {
    this.broker = broker;
    this.queue = queue;
    this.random = new Random(~seed);
    setEnabled(true);
    GRANTS.forEach(acl -> broker.change(new MetadataRecord.AclRecord(acl)));
    adopt();
  }

  private static Acl acl(AclOperation operation, ResourceType type, String name, Permission permission) {
    return new Acl(type, name, PatternType.LITERAL, AMY.principal(), Acl.ANY, operation, permission);
  }

  /** Returns the production check, or the one with the injected bug. */
  static QueueOwners check(QueueSim.Bug bug) {
    return new QueueOwners(OwnerFixtures.SECURED) {
      private boolean allowed;

      @Override
      protected void requireMayCopy(QueueDefinition definition, MetadataImage image) {
        if (bug != QueueSim.Bug.OWNER_CHECKED_ONCE || !allowed) {
          super.requireMayCopy(definition, image);
          allowed = true;
        }
      }
    };
  }

  boolean isAuthorized() {
    return remedy == null;
  }

  int revocations() {
    return revocations;
  }

  /** Sometimes starts or ends a revocation. The owner is authorized for about three quarters of the steps. */
  void step() {
    if (random.nextInt(isAuthorized() ? 75 : 25) > 0) {
      return;
    }
    if (isAuthorized()) {
      revocations++;
      remedy = revoke();
    } else {
      restore();
    }
  }

  void restore() {
    if (remedy != null) {
      remedy.run();
      remedy = null;
    }
  }

  private Runnable revoke() {
    return switch (random.nextInt(4)) {
      case 0 -> {
        Acl grant = GRANTS.get(random.nextInt(GRANTS.size()));
        broker.change(new MetadataRecord.RemoveAcl(grant));
        yield () -> broker.change(new MetadataRecord.AclRecord(grant));
      }
      case 1 -> {
        broker.change(new MetadataRecord.AclRecord(DENIAL));
        yield () -> broker.change(new MetadataRecord.RemoveAcl(DENIAL));
      }
      case 2 -> {
        setEnabled(false);
        yield () -> setEnabled(true);
      }
      default -> {
        broker.change(new MetadataRecord.RemoveUser("amy"));
        setEnabled(true); // another person gets the name
        yield this::adopt;
      }
    };
  }

  private void setEnabled(boolean enabled) {
    broker.change(new MetadataRecord.UserRecord(new User("amy", "hash", enabled)));
  }

  private void adopt() {
    QueueDefinition current = Objects.requireNonNull(broker.image().queues().get(queue));
    broker.put(current.with(current.settings(), null).ownedBy(QueueOwner.of(AMY, broker.image().security())));
  }
}
