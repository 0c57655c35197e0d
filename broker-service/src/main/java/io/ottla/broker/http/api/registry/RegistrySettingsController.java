package io.ottla.broker.http.api.registry;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryConfigChange;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryCurrentConfig;
import io.ottla.broker.http.api.registry.RegistryJson.RegistryModeBody;
import io.ottla.broker.registry.RegistryAdmin;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryMode;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the configs and modes of the schema registry and of its subjects. */
@RestController
@RequestMapping(produces = {MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON})
@Tag(name = RegistryJson.TAG)
public final class RegistrySettingsController {
  private final RegistryBodies bodies;

  public RegistrySettingsController(RegistryBodies bodies) {
    this.bodies = bodies;
  }

  @Operation(operationId = "describeRegistryConfig", summary = "Get the global config")
  @ApiResponse(responseCode = "200", description = "The config.")
  @RegistryQuery.GlobalScope
  @GetMapping("/config")
  RegistryCurrentConfig getGlobalConfig(RegistryAdmin admin) {
    return RegistryCurrentConfig.of(admin.config(null, false));
  }

  @Operation(operationId = "setRegistryConfig", summary = "Change the global config",
      description = "Absent fields keep their values.")
  @ApiResponse(responseCode = "200", description = "The fields of the request.")
  @ApiDoc(body = RegistryConfigChange.class, example = "{'compatibility':'BACKWARD'}")
  @PutMapping("/config")
  RegistryConfigChange setGlobalConfig(RegistryAdmin admin, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RegistryConfig config = bodies.config(request, response);
    admin.mergeConfig(null, config);
    return RegistryConfigChange.of(config);
  }

  @Operation(operationId = "deleteRegistryConfig", summary = "Reset the global config")
  @ApiResponse(responseCode = "200", description = "The previous config.")
  @DeleteMapping("/config")
  RegistryCurrentConfig deleteGlobalConfig(RegistryAdmin admin) {
    return RegistryCurrentConfig.of(admin.deleteConfig(null));
  }

  @Operation(operationId = "describeSubjectConfig", summary = "Get a subject's config")
  @ApiResponse(responseCode = "200", description = "The config.")
  @RegistryQuery.DefaultToGlobal
  @GetMapping("/config/{subject}")
  RegistryCurrentConfig getConfig(RegistryAdmin admin, @PathVariable String subject, HttpServletRequest request) {
    return RegistryCurrentConfig.of(admin.config(subject, RegistryQuery.flag(request, "defaultToGlobal")));
  }

  @Operation(operationId = "setSubjectConfig", summary = "Change a subject's config",
      description = "Absent fields keep their values.")
  @ApiResponse(responseCode = "200", description = "The fields of the request.")
  @ApiDoc(body = RegistryConfigChange.class, example = "{'compatibility':'BACKWARD'}")
  @PutMapping("/config/{subject}")
  RegistryConfigChange setConfig(RegistryAdmin admin, @PathVariable String subject, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RegistryConfig config = bodies.config(request, response);
    admin.mergeConfig(subject, config);
    return RegistryConfigChange.of(config);
  }

  @Operation(operationId = "deleteSubjectConfig", summary = "Delete a subject's config")
  @ApiResponse(responseCode = "200", description = "The previous config.")
  @DeleteMapping("/config/{subject}")
  RegistryCurrentConfig deleteConfig(RegistryAdmin admin, @PathVariable String subject) {
    return RegistryCurrentConfig.of(admin.deleteConfig(subject));
  }

  @Operation(operationId = "describeRegistryMode", summary = "Get the global mode")
  @ApiResponse(responseCode = "200", description = "The mode.")
  @RegistryQuery.GlobalScope
  @GetMapping("/mode")
  RegistryModeBody getGlobalMode(RegistryAdmin admin) {
    return new RegistryModeBody(admin.mode(null, false));
  }

  @Operation(operationId = "setRegistryMode", summary = "Set the global mode")
  @ApiResponse(responseCode = "200", description = "The new mode.")
  @ApiDoc(body = RegistryModeBody.class, example = "{'mode':'READWRITE'}")
  @RegistryQuery.Force
  @PutMapping("/mode")
  RegistryModeBody setGlobalMode(RegistryAdmin admin, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RegistryMode mode = bodies.mode(request, response);
    admin.setMode(null, mode, RegistryQuery.flag(request, "force"));
    return new RegistryModeBody(mode);
  }

  @Operation(operationId = "deleteRegistryMode", summary = "Reset the global mode")
  @ApiResponse(responseCode = "200", description = "The previous mode.")
  @RegistryQuery.Recursive
  @DeleteMapping("/mode")
  RegistryModeBody deleteGlobalMode(RegistryAdmin admin) {
    return new RegistryModeBody(admin.deleteMode(null));
  }

  @Operation(operationId = "describeSubjectMode", summary = "Get a subject's mode")
  @ApiResponse(responseCode = "200", description = "The mode.")
  @RegistryQuery.DefaultToGlobal
  @GetMapping("/mode/{subject}")
  RegistryModeBody getMode(RegistryAdmin admin, @PathVariable String subject, HttpServletRequest request) {
    return new RegistryModeBody(admin.mode(subject, RegistryQuery.flag(request, "defaultToGlobal")));
  }

  @Operation(operationId = "setSubjectMode", summary = "Set a subject's mode")
  @ApiResponse(responseCode = "200", description = "The new mode.")
  @ApiDoc(body = RegistryModeBody.class, example = "{'mode':'READWRITE'}")
  @RegistryQuery.Force
  @PutMapping("/mode/{subject}")
  RegistryModeBody setMode(RegistryAdmin admin, @PathVariable String subject, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RegistryMode mode = bodies.mode(request, response);
    admin.setMode(subject, mode, RegistryQuery.flag(request, "force"));
    return new RegistryModeBody(mode);
  }

  @Operation(operationId = "deleteSubjectMode", summary = "Delete a subject's mode")
  @ApiResponse(responseCode = "200", description = "The previous mode.")
  @RegistryQuery.Recursive
  @DeleteMapping("/mode/{subject}")
  RegistryModeBody deleteMode(RegistryAdmin admin, @PathVariable String subject) {
    return new RegistryModeBody(admin.deleteMode(subject));
  }
}
