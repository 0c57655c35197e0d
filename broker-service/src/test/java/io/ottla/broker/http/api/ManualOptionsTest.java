package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.options.OptionCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.servlet.HandlerExecutionChain;
import org.springframework.web.util.ServletRequestPathUtils;

/** The manual's curl commands use only options that their routes take. The commands are routed, but not run. */
class ManualOptionsTest {
  private static final Pattern COMMAND = Pattern.compile("\\bcurl [^|`\n]*");
  private static final Pattern URL = Pattern.compile("localhost:80\\d\\d(/[^\\s'\"?]*)(?:\\?([^\\s'\"]*))?");
  private static final Pattern METHOD = Pattern.compile("-X (\\w+)");
  private static final Pattern HEADER = Pattern.compile("-H ['\"]([\\w-]+): ([^'\"]*)");
  private static final Pattern BODY = Pattern.compile(" (-d|--data-binary|--json) ");

  @Test
  void noExampleCausesAWarning() throws Exception {
    Path root = Path.of(System.getProperty("ottla.root"));
    List<Path> pages = new ArrayList<>(List.of(root.resolve("README.md")));
    try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
      files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    int checked = 0;
    for (Path page : pages) {
      String text = Files.readString(page).replace("\\\n", " ")
          .replace("$base_uri", "localhost:8081/$worker").replace("$worker", "consumers/g/instances/c");
      for (String command : COMMAND.matcher(text).results().map(MatchResult::group).toList()) {
        Matcher url = URL.matcher(command);
        if (url.find()) {
          checked += check(request(command, url), page.getFileName() + ": " + command) ? 1 : 0;
        }
      }
    }
    assertThat(checked).isGreaterThan(50);
  }

  private static MockHttpServletRequest request(String command, Matcher url) {
    boolean hasBody = BODY.matcher(command).find();
    Matcher method = METHOD.matcher(command);
    MockHttpServletRequest request =
        new MockHttpServletRequest(method.find() ? method.group(1) : hasBody ? "POST" : "GET", url.group(1));
    request.setContent(new byte[hasBody ? 100 : 0]);
    HEADER.matcher(command).results().forEach(header -> request.addHeader(header.group(1), header.group(2)));
    if (url.group(2) != null) {
      request.setQueryString(url.group(2));
      Stream.of(url.group(2).split("&", -1)).forEach(pair -> request.addParameter(pair.split("=", 2)[0], pair));
    }
    return request;
  }

  /** Returns whether the request has a route of the REST API. */
  private static boolean check(MockHttpServletRequest request, String source) throws Exception {
    ServletRequestPathUtils.parseAndCache(request);
    HandlerExecutionChain route = ApiServer.mapping().getHandler(request);
    if (route == null) {
      return false;
    }
    MockHttpServletResponse response = new MockHttpServletResponse();
    new OptionCheck(ApiServer::mapping).preHandle(request, response, route.getHandler());
    assertThat(response.getHeaders("Warning")).as(source).isEmpty();
    return true;
  }
}
