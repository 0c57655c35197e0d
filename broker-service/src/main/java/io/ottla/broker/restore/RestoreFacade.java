package io.ottla.broker.restore;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The entry point of restores from the bucket, which enforces their ACLs. Thread-safe. */
public final class RestoreFacade {
  private final AdminFacade admins;
  private final @Nullable TopicRestorer restorer;

  /** @param nextProducerId the next producer id in the source's checkpoint */
  public record Request(String name, int replicationFactor, Map<String, String> configs, SourceTopic source,
      long nextProducerId, boolean validateOnly) {
    private CreateTopicRequest toCreation(boolean onlyValidated) {
      return new CreateTopicRequest(name, source.logs().size(), replicationFactor, null, configs, onlyValidated);
    }
  }

  /** @param restorer null if the broker has no bucket */
  public RestoreFacade(AdminFacade admins, @Nullable TopicRestorer restorer) {
    this.admins = admins;
    this.restorer = restorer;
  }

  /** Restores a topic unless an earlier request has restored it, and returns the restored logs by partition. */
  public List<RestoredLog> restore(RequestContext context, Request request) {
    AuthorizedAdmin admin = admins.forClient(context);
    // The request can name any topic in the bucket, whatever ACLs protected it, so CREATE is not sufficient.
    admin.requireOnCluster(AclOperation.ALTER);
    if (restorer == null) {
      throw ErrorCode.INVALID_CONFIG.exception("This broker has no bucket. Set remote.storage.url on all brokers.");
    }
    if (request.source().origins().stream().anyMatch(origin -> origin.clusterId().equals(admin.clusterId()))) {
      throw ErrorCode.INVALID_REQUEST
          .exception("A cluster cannot restore its own objects. Restore into a new cluster.");
    }
    admin.requireLatest();
    try {
      return restore(restorer, admin, request);
    } catch (BucketException e) {
      boolean corrupt = e.reason() == BucketException.Reason.CORRUPT || e.reason() == BucketException.Reason.MISSING;
      throw (corrupt ? ErrorCode.REMOTE_OBJECT_CORRUPT : ErrorCode.REMOTE_STORAGE_UNAVAILABLE)
          .exception(e.getMessage());
    }
  }

  private static List<RestoredLog> restore(TopicRestorer restorer, AuthorizedAdmin admin, Request request) {
    MetadataImage image = admin.image();
    TopicImage existing = image.topic(request.name()).orElse(null);
    if (existing != null) {
      return restorer.describe(image, admin.clusterId(), existing, request.source());
    }
    // This checks CREATE, and keeps a request with invalid settings from leaving manifests in the bucket.
    admin.administer(request.toCreation(true));
    if (request.validateOnly()) {
      return restorer.preview(request.source());
    }
    return AuditedChanges.run(admin.caller(),
        List.of("restore topic " + request.name() + " from " + request.source().origin()),
        () -> restorer.create(image, admin.clusterId(), request.toCreation(false), request.source(),
            request.nextProducerId()));
  }

  /** Returns the partitions of a restored compacted topic that have not finished their download. */
  public List<Integer> downloading(RequestContext context, String topic) {
    AuthorizedAdmin admin = admins.forClient(context);
    admin.requireLatest();
    RemoteTopic remote = admin.image().remote().topic(admin.topic(topic).id());
    return remote == null ? List.of() : List.copyOf(remote.downloads().keySet());
  }
}
