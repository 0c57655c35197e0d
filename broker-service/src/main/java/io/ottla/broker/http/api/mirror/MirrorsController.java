package io.ottla.broker.http.api.mirror;

import static io.ottla.broker.http.api.docs.ErrorResponse.MIRROR_CONFLICT;
import static io.ottla.broker.http.api.docs.ErrorResponse.MIRROR_SOURCE;
import static io.ottla.broker.http.api.docs.ErrorResponse.NO_MIRROR;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.mirror.MirrorResources.MirrorResource;
import io.ottla.broker.mirror.MirrorFacade;
import io.ottla.broker.mirror.Verification;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.config.NodeConfig;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Creates, describes, switches and verifies mirrors. */
@Tag(name = "Mirrors")
@RestController
@RequestMapping(path = "/mirrors", produces = MediaTypes.JSON)
public final class MirrorsController {
  private static final String DESCRIPTION = "The mirror's description.";
  private static final String TOPICS = "{'topics':['orders'],'dry_run':true}";

  private final MirrorFacade mirrors;
  private final boolean allowsEveryone;

  public MirrorsController(MirrorFacade mirrors, NodeConfig config) {
    this.mirrors = mirrors;
    this.allowsEveryone = config.security().everyoneWithoutAcl();
  }

  @Operation(operationId = "putMirror", summary = "Create or change a mirror", description = """
      The selected topics of the source become read-only topics with the same offsets. Deselecting a topic does not \
      end its mirroring.""")
  @ApiResponse(responseCode = "201", description = "The mirror is created.")
  @ApiResponse(responseCode = "200", description = "The mirror is changed.")
  @ApiDoc(errors = {NO_MIRROR, MIRROR_CONFLICT, MIRROR_SOURCE}, example = "{'source':'old','topics':['orders']}")
  @PutMapping("/{mirror}")
  ResponseEntity<MirrorResource> put(RequestContext context, @PathVariable String mirror,
      @Valid @RequestBody MirrorRequests.MirrorDefinition body) {
    MirrorFacade.Saved saved = mirrors.put(context, body.named(mirror));
    return ResponseEntity.status(saved.created() ? HttpStatus.CREATED : HttpStatus.OK)
        .body(MirrorResource.of(saved.report()));
  }

  @Operation(operationId = "listMirrors", summary = "List mirrors")
  @ApiResponse(responseCode = "200", description = "The descriptions of all mirrors.")
  @GetMapping
  MirrorResources.MirrorList list(RequestContext context) {
    return new MirrorResources.MirrorList(mirrors.list(context).stream().map(MirrorResource::of).toList());
  }

  @Operation(operationId = "describeMirror", summary = "Get a mirror's settings and the lag of its topics")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = NO_MIRROR)
  @GetMapping("/{mirror}")
  MirrorResource describe(RequestContext context, @PathVariable String mirror) {
    return MirrorResource.of(mirrors.describe(context, mirror));
  }

  @Operation(operationId = "describeMirrorTopic", summary = "Get the lag of a mirror topic's partitions")
  @ApiResponse(responseCode = "200", description = "The topic with its partitions.")
  @ApiDoc(errors = NO_MIRROR)
  @GetMapping("/{mirror}/topics/{topic}")
  MirrorResources.MirrorTopicResource describeTopic(RequestContext context, @PathVariable String mirror,
      @PathVariable String topic) {
    return MirrorResources.MirrorTopicResource.of(mirrors.describeTopic(context, mirror, topic), true);
  }

  @Operation(operationId = "verifyMirrorPartition", summary = "Compare a partition's records with the source")
  @ApiResponse(responseCode = "200", description = "The result for up to 16 MiB of the range that both clusters hold.")
  @ApiDoc(errors = {NO_MIRROR, MIRROR_SOURCE})
  @GetMapping("/{mirror}/topics/{topic}/partitions/{partition}/verification")
  MirrorResources.MirrorVerification verify(RequestContext context, @PathVariable String mirror,
      @PathVariable String topic, @PathVariable String partition,
      @Parameter(description = "The `next_offset` of the previous response.") @RequestParam(
          defaultValue = "0") long offset) {
    if (offset < 0) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("offset must not be negative.");
    }
    Verification result = mirrors.verify(context, mirror, topic, PathParameters.partition(partition), offset);
    return new MirrorResources.MirrorVerification(result.comparedRecords(), result.firstDifference(),
        result.nextOffset());
  }

  @Operation(operationId = "listMirrorAcls", summary = "List the ACLs of a mirror's source")
  @ApiResponse(responseCode = "200", description = "The ACLs, with the names that Kafka uses.")
  @ApiDoc(errors = {NO_MIRROR, MIRROR_SOURCE})
  @GetMapping("/{mirror}/acls")
  MirrorResources.SourceAcls acls(RequestContext context, @PathVariable String mirror) {
    return new MirrorResources.SourceAcls(
        mirrors.acls(context, mirror).stream().map(MirrorResources.SourceAcl::of).toList(), allowsEveryone);
  }

  @Operation(operationId = "pauseMirror", summary = "Pause a mirror")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = NO_MIRROR)
  @PostMapping("/{mirror}/pause")
  MirrorResource pause(RequestContext context, @PathVariable String mirror) {
    return MirrorResource.of(mirrors.setPaused(context, mirror, true));
  }

  @Operation(operationId = "resumeMirror", summary = "Resume a mirror")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = NO_MIRROR)
  @PostMapping("/{mirror}/resume")
  MirrorResource resume(RequestContext context, @PathVariable String mirror) {
    return MirrorResource.of(mirrors.setPaused(context, mirror, false));
  }

  @Operation(operationId = "promoteMirror", summary = "Make mirror topics writable without losing records",
      description = """
          Stop the source's producers and consumers first. The request waits until the topics and their groups' \
          offsets are complete, and the source has been unchanged for 2 s. Anything that would stay behind is \
          listed in the `obstacles` of a 409 response, until the mirror excludes it or `accept` names it.""")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = {NO_MIRROR, MIRROR_CONFLICT}, example = TOPICS)
  @PostMapping("/{mirror}/promote")
  MirrorResource promote(RequestContext context, @PathVariable String mirror,
      @Valid @RequestBody MirrorRequests.MirrorPromotion body) {
    return MirrorResource.of(mirrors.promote(context, mirror, body.selection(), body.acceptance(),
        Boolean.TRUE.equals(body.acceptMissingTombstones())));
  }

  @Operation(operationId = "failOverMirror", summary = "Make mirror topics writable without the source",
      description = "Records that are not copied yet are lost, and new records get their offsets. The response lists "
          + "the known losses in `report.left_behind`.")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = {NO_MIRROR, MIRROR_CONFLICT}, example = TOPICS)
  @PostMapping("/{mirror}/failover")
  MirrorResource failover(RequestContext context, @PathVariable String mirror,
      @Valid @RequestBody MirrorRequests.MirrorSwitch body) {
    return MirrorResource.of(mirrors.failover(context, mirror, body.selection()));
  }

  @Operation(operationId = "attachMirror", summary = "Turn existing topics into mirror topics", description = """
      Each topic needs `read.only=true`, no open transaction, and last records that the source also has.""")
  @ApiResponse(responseCode = "200", description = DESCRIPTION)
  @ApiDoc(errors = {NO_MIRROR, MIRROR_CONFLICT}, example = TOPICS)
  @PostMapping("/{mirror}/attach")
  MirrorResource attach(RequestContext context, @PathVariable String mirror,
      @Valid @RequestBody MirrorRequests.MirrorSwitch body) {
    return MirrorResource.of(mirrors.attach(context, mirror, body.selection()));
  }

  @Operation(operationId = "deleteMirror", summary = "Delete a mirror that has no mirror topics")
  @ApiResponse(responseCode = "204", description = "The mirror is deleted. Its promoted topics stay.")
  @ApiDoc(errors = {NO_MIRROR, MIRROR_CONFLICT})
  @DeleteMapping("/{mirror}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(RequestContext context, @PathVariable String mirror) {
    mirrors.delete(context, mirror);
  }
}
