package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links within the repository. Links to other sites are not requested. */
class ManualLinksTest {
  private static final Set<String> NOT_SOURCES = Set.of(".git", ".ottla", "target", "node_modules");
  private static final Pattern EXTERNAL = Pattern.compile("^[a-z]+:");
  private static final Pattern PAGE_NAME = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final String INTERNALS = "docs/internals";
  /** The index, and the pages and directories for contributors. Every other page is for users. */
  private static final List<String> MAY_LINK_TO_INTERNALS =
      List.of(INTERNALS, "docs/README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "benchmarks", "cluster-tests");

  @Test
  void everyLinkLeadsToAFileAndAHeadingThatExist() throws IOException {
    assertThat(files(Script.ROOT)).contains(Script.ROOT.resolve("README.md"));
    assertThat(brokenLinks(Script.ROOT)).isEmpty();
  }

  @Test
  void theIndexesLinkToEveryPageOfTheManual() throws IOException {
    Path manual = Script.ROOT.resolve("docs");
    List<Path> indexes = List.of(manual.resolve("README.md"), manual.resolve("internals/adr/README.md"));
    Set<Path> listed = new HashSet<>(Set.of(indexes.getFirst()));
    for (Path index : indexes) {
      Page.read(index).links.forEach(link -> listed.add(index.resolveSibling(link).normalize()));
    }

    assertThat(files(manual)).filteredOn(ManualLinksTest::isPage).isSubsetOf(listed);
  }

  @Test
  void aMissingFileOrHeadingIsReportedInPagesAndInOtherFiles(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("a.md"), """
        # The `log.dirs` setting
        ## Usage
        ## Usage
        [ok](#the-logdirs-setting) [ok](a.md#usage-1) [ok](https://example.com/none) `[code](none.md)`
        [heading](#usage-2) [file](b.md)
        """);
    String missing = "docs/" + "none.md";
    Files.writeString(root.resolve("script"), "# See " + missing + ".");

    assertThat(brokenLinks(root)).containsExactlyInAnyOrder("a.md: #usage-2", "a.md: b.md", "script: " + missing);
  }

  @Test
  void noPageForUsersLinksToTheInternals() throws IOException {
    assertThat(linksToInternals(Script.ROOT)).as("The internals promise nothing. State the fact on the user's page")
        .isEmpty();
  }

  @Test
  void aLinkToTheInternalsIsReportedOnlyInAPageForUsers(@TempDir Path root) throws IOException {
    Path guides = Files.createDirectories(root.resolve("docs/guides"));
    Files.writeString(guides.resolve("a.md"), "[page](../internals/b.md#c) [ok](internals.md) [ok](#internals)");
    Files.writeString(root.resolve("README.md"), "[directory][1]\n\n[1]: docs/internals#top");
    Files.writeString(root.resolve("docs/README.md"), "[ok](internals/b.md)");
    Files.writeString(Files.createDirectories(root.resolve(INTERNALS)).resolve("b.md"), "[ok](c.md)");

    assertThat(linksToInternals(root)).containsExactlyInAnyOrder(
        root.relativize(guides.resolve("a.md")) + ": ../internals/b.md#c", "README.md: docs/internals#top");
  }

  private static List<String> linksToInternals(Path root) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : files(root)) {
      Path name = root.relativize(file);
      if (isPage(file) && MAY_LINK_TO_INTERNALS.stream().noneMatch(name::startsWith)) {
        Page.read(file).links.stream()
            .filter(link -> name.resolveSibling(link.split("#", 2)[0]).normalize().startsWith(INTERNALS))
            .forEach(link -> found.add(name + ": " + link));
      }
    }
    return found;
  }

  private static List<String> brokenLinks(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    Map<Path, Page> pages = new HashMap<>();
    List<Path> files = files(root);
    for (Path file : files) {
      if (isPage(file)) {
        pages.put(file, Page.read(file));
      }
    }
    for (Path file : files) {
      Page page = pages.get(file);
      // Messages and comments name a page by its path from the root of the repository.
      List<String> links = page != null
          ? page.links
          : PAGE_NAME.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results().map(MatchResult::group)
              .toList();
      for (String link : links) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty()
            ? file
            : (page != null ? file.resolveSibling(parts[0]) : root.resolve(parts[0])).normalize();
        Page linked = pages.get(target);
        if (!Files.exists(target) || (parts.length > 1 && (linked == null || !linked.anchors.contains(parts[1])))) {
          broken.add(root.relativize(file) + ": " + link);
        }
      }
    }
    return broken;
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(root, new SimpleFileVisitor<Path>() {
      @Override
      public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        return NOT_SOURCES.contains(String.valueOf(directory.getFileName()))
            ? FileVisitResult.SKIP_SUBTREE
            : FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (attributes.isRegularFile()) {
          files.add(file);
        }
        return FileVisitResult.CONTINUE;
      }
    });
    return files;
  }

  /** The relative links of a Markdown page, and the anchors that GitHub generates for its headings. */
  private static final class Page extends AbstractVisitor {
    private final List<String> links = new ArrayList<>();
    private final Set<String> anchors = new HashSet<>();

    static Page read(Path file) throws IOException {
      Page page = new Page();
      Parser.builder().build().parse(Files.readString(file)).accept(page);
      page.links.removeIf(link -> EXTERNAL.matcher(link).find());
      return page;
    }

    @Override
    public void visit(Link link) {
      links.add(link.getDestination());
      visitChildren(link);
    }

    @Override
    public void visit(Image image) {
      links.add(image.getDestination());
    }

    @Override
    public void visit(Heading heading) {
      String anchor = TextContentRenderer.builder().build().render(heading).strip().toLowerCase(Locale.ROOT)
          .replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
      String unique = anchor;
      for (int repetition = 1; !anchors.add(unique); repetition++) {
        unique = anchor + "-" + repetition;
      }
      visitChildren(heading);
    }
  }
}
