package io.ottla.broker.checkpoint;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AdoptClusterRequest;
import org.jspecify.annotations.Nullable;

/** The entry point of {@code ottla storage adopt}, which needs ALTER on the cluster. Thread-safe; methods block. */
public final class AdoptionAdmin {
  private final AdminFacade admins;
  private final @Nullable SourceFence sources;

  /** @param sources null if this broker has no bucket */
  public AdoptionAdmin(AdminFacade admins, @Nullable SourceFence sources) {
    this.admins = admins;
    this.sources = sources;
  }

  /** Fences the source of a restore, and then lets retention and deletion apply to its objects. Idempotent. */
  public void adopt(RequestContext context, String source, boolean force) {
    AuthorizedAdmin admin = admins.forClient(context);
    admin.requireOnCluster(AclOperation.ALTER);
    admin.requireLatest();
    // Any other id may be that of an unrelated cluster in the same bucket. The controller rejects it.
    if (admin.image().remote().sourceClusters().contains(source)) {
      fence(admin, source, force);
    }
    admin.administer(new AdoptClusterRequest(source));
  }

  private void fence(AuthorizedAdmin admin, String source, boolean force) {
    if (sources == null) {
      throw ErrorCode.INVALID_CONFIG.exception("This broker has no bucket. Set remote.storage.url on all brokers.");
    }
    MetadataImage image = admin.image();
    BucketIdentity.disagreement(image).ifPresent(problem -> {
      throw ErrorCode.INVALID_CONFIG.exception(problem);
    });
    try {
      if (!force && !image.remote().isAdopted(source)) {
        sources.requireUnused(admin.clusterId(), image.remote(), source);
      }
      sources.fence(admin.clusterId(), source);
    } catch (BucketException e) {
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("The adoption is incomplete. " + e.getMessage());
    }
  }
}
