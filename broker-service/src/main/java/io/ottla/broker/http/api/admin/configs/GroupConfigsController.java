package io.ottla.broker.http.api.admin.configs;

import io.ottla.broker.admin.GroupConfigAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Resources;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists and changes the settings of consumer groups and share groups. */
@Tag(name = "Settings")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class GroupConfigsController {
  record GroupConfigs(String groupId, Map<String, String> configs) {}

  @ApiDoc(example = "{'data':[{'group_id':'billing','configs':{'consumer.session.timeout.ms':'60000'}}]}")
  record GroupConfigsList(List<GroupConfigs> data) {}

  @Operation(operationId = "listGroupConfigs", summary = "List the settings that are stored for groups")
  @ApiResponse(responseCode = "200", description = "The groups on which the caller has DESCRIBE_CONFIGS, sorted by id.")
  @GetMapping("/group-configs")
  GroupConfigsList list(GroupConfigAdmin groups) {
    return new GroupConfigsList(Resources.lazily(groups.list(), one -> new GroupConfigs(one.groupId(), one.configs())));
  }

  @Operation(operationId = "alterGroupConfigs", summary = "Change several settings of a group",
      description = "Applies all changes or none. The group does not have to exist.")
  @ApiResponse(responseCode = "204", description = "The settings were changed, or with `validate_only` could be.")
  @ApiDoc(example = "{'data':[{'name':'consumer.session.timeout.ms','value':60000}]}")
  @PostMapping("/consumer-groups/{group}/configs:alter")
  ResponseEntity<Void> alter(GroupConfigAdmin groups, @PathVariable String group,
      @Valid @RequestBody ConfigRequests.AlterConfigs body) {
    groups.alter(group, body.toChanges(), Boolean.TRUE.equals(body.validateOnly()));
    return ResponseEntity.noContent().build();
  }
}
