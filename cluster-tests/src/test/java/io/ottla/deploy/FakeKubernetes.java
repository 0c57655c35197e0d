package io.ottla.deploy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.ObjectMapper;

/**
 * What `kubectl` asks of a Kubernetes API to restart pods of two stateful sets. Time passes with each request: a
 * deleted pod is there again at once with the new revision, ready a few requests later, and its replicas are in sync
 * some more requests later.
 */
final class FakeKubernetes implements AutoCloseable {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final int START = 3;
  private static final int CATCH_UP = 6;

  private final HttpServer server;
  private final Map<String, Pod> pods = new TreeMap<>();
  private final List<String> restarted = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private String lagging = "";
  private String strategy = "OnDelete";
  private boolean listingFails;
  private int now = 100;

  private record Pod(String revision, int readyAt) {}

  FakeKubernetes() throws IOException {
    for (String name : List.of("broker-101", "broker-102", "broker-103", "controller-1", "controller-2",
        "controller-3")) {
      pods.put(name, new Pod("old", 0));
    }
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  synchronized void neverReady(String pod, String revision) {
    pods.put(pod, new Pod(revision, Integer.MAX_VALUE / 2));
  }

  /** A pod that is ready and whose replicas never catch up. */
  synchronized void lags(String pod) {
    lagging = pod;
  }

  /** Removes all sets and pods, as in a namespace without Ottla. */
  synchronized void empty() {
    pods.clear();
  }

  /** Leaves one broker of this revision in a set that Kubernetes updates itself, as the dev overlay does. */
  synchronized void singleNode(String revision) {
    pods.clear();
    pods.put("broker-101", new Pod(revision, 0));
    strategy = "RollingUpdate";
  }

  /** Rejects every request that lists pods. */
  synchronized void failListing() {
    listingFails = true;
  }

  synchronized List<String> restarted() {
    return List.copyOf(restarted);
  }

  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    now++;
    String path = exchange.getRequestURI().getPath();
    Object answer = answer(exchange.getRequestMethod(), path, exchange.getRequestURI().toString());
    byte[] body = JSON.writeValueAsBytes(answer);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(answer instanceof Integer status ? status : answer.equals(Map.of()) ? 404 : 200,
        body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private Object answer(String method, String path, String uri) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    return switch (path) {
      case "/api" -> Map.of("kind", "APIVersions", "versions", List.of("v1"));
      case "/apis" -> Map.of("kind", "APIGroupList", "apiVersion", "v1", "groups", List.of(Map.of("name", "apps",
          "versions", List.of(Map.of("groupVersion", "apps/v1", "version", "v1")), "preferredVersion",
          Map.of("groupVersion", "apps/v1", "version", "v1"))));
      case "/api/v1" -> resources("v1", "pods", "Pod");
      case "/apis/apps/v1" -> resources("apps/v1", "statefulsets", "StatefulSet");
      case "/api/v1/namespaces/default/pods" -> listingFails ? 403
          : Map.of("kind", "PodList", "apiVersion", "v1", "metadata",
              Map.of("resourceVersion", "1"), "items",
              pods.keySet().stream().filter(pod -> uri.contains("component%3D" + pod.replaceAll("-.*", ""))
                  || uri.contains("name%3D" + pod)).map(this::pod).toList());
      default -> {
        if (path.startsWith("/ottla/")) {
          yield ottla(path.split("/")[2], name);
        }
        long replicas = pods.keySet().stream().filter(pod -> pod.startsWith(name + "-")).count();
        if (path.contains("/statefulsets/") && replicas > 0) {
          yield Map.of("kind", "StatefulSet", "apiVersion", "apps/v1", "metadata",
              Map.of("name", name, "generation", 2), "spec",
              Map.of("replicas", replicas, "updateStrategy", Map.of("type", strategy)), "status",
              Map.of("observedGeneration", 2, "updateRevision", "new"));
        }
        if (path.contains("/pods/") && pods.containsKey(name)) {
          Object before = pod(name);
          if (method.equals("DELETE")) {
            delete(name);
          }
          yield before;
        }
        yield Map.of();
      }
    };
  }

  private static Object resources(String version, String name, String kind) {
    return Map.of("kind", "APIResourceList", "groupVersion", version, "resources", List.of(Map.of("name", name,
        "singularName", "", "namespaced", true, "kind", kind, "verbs", List.of("get", "list", "delete", "watch"))));
  }

  private Object pod(String name) {
    Pod pod = pods.getOrDefault(name, new Pod("", 0));
    return Map.of("kind", "Pod", "apiVersion", "v1", "metadata",
        Map.of("name", name, "namespace", "default", "uid", name + "-" + pod.revision(), "labels",
            Map.of("controller-revision-hash", pod.revision())),
        "status", Map.of("conditions",
            List.of(Map.of("type", "Ready", "status", pod.readyAt() <= now ? "True" : "False"))));
  }

  /** What the command line says in a pod: 200 for yes, 409 for no. */
  private int ottla(String command, String node) {
    return inSyncBut(command.equals("status") ? "" : "-" + node) ? 200 : 409;
  }

  private boolean inSyncBut(String node) {
    return pods.entrySet().stream().filter(pod -> node.isEmpty() || !pod.getKey().endsWith(node))
        .allMatch(pod -> pod.getValue().readyAt() + CATCH_UP <= now && !pod.getKey().equals(lagging));
  }

  private void delete(String name) {
    Pod pod = pods.get(name);
    if (pod != null && pod.readyAt() <= now && !inSyncBut(name.replaceAll(".*-", "-"))) {
      faults.add(name + " was restarted while others were needed");
    }
    restarted.add(name);
    pods.put(name, new Pod("new", pod != null && pod.readyAt() > Integer.MAX_VALUE / 4 && pod.revision().equals("new")
        ? pod.readyAt() : now + START));
  }
}
