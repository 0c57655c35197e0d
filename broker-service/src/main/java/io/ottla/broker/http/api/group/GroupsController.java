package io.ottla.broker.http.api.group;

import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.group.ConsumerSchemas.AssignedPartition;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Lists, describes and deletes consumer groups at the path under which their consumers are created. */
@RestController
@RequestMapping(path = "/consumers", produces = MediaTypes.V2)
@Tag(name = "Consumers")
public final class GroupsController {
  @ApiDoc(example = "{'name':'readers','state':'STABLE','consumers':[{'name':'reader-1',"
      + "'partitions':[{'topic':'orders','partition':0}]}]}")
  record GroupView(String name, GroupDescription.State state, List<GroupMemberView> consumers) {}

  record GroupMemberView(@Schema(description = "For a Kafka client, its member ID.") String name,
      List<AssignedPartition> partitions) {}

  @Operation(operationId = "listGroups", summary = "List the names of the consumer groups")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping
  List<String> list(GroupAdmin groups) {
    return groups.list().stream().map(GroupDescription.Summary::group).toList();
  }

  @Operation(operationId = "describeGroup", summary = "Describe a consumer group with its consumers")
  @ApiResponse(responseCode = "200", description = "The group.")
  @GetMapping("/{group}")
  GroupView describe(GroupAdmin groups, @PathVariable String group) {
    GroupDescription found = groups.describe(group);
    return new GroupView(group, found.state(), found.members().stream().map(GroupsController::view).toList());
  }

  private static GroupMemberView view(GroupDescription.MemberDescription member) {
    return new GroupMemberView(member.id(),
        member.assigned().stream().map(one -> new AssignedPartition(one.topic(), one.partition())).toList());
  }

  @Operation(operationId = "deleteGroup", summary = "Delete a consumer group through the short path",
      description = "Enter the name of a group whose consumers have stopped.")
  @ApiResponse(responseCode = "204", description = "The group was deleted with its offsets.")
  @ApiDoc(errors = ErrorResponse.CONSUMER_CONFLICT)
  @DeleteMapping("/{group}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(GroupAdmin groups, @Parameter(example = "retired") @PathVariable String group) {
    groups.delete(group);
  }
}
