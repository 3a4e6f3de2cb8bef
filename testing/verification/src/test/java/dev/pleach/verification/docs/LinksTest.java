package dev.pleach.verification.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the links of the documentation, and the pages that the sources name, exist. */
class LinksTest {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern INLINE_CODE = Pattern.compile("`[^`]*`");
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern PAGE_PATH =
      Pattern.compile("docs/(?<![/\\w]docs/)[\\w/-]+\\.md(#[\\w-]+)?");

  @Test
  void relativeLinks_leadToExistingFilesAndHeadings() throws IOException {
    List<String> broken = new ArrayList<>();
    for (DocPage page : DocPage.all()) {
      String prose = INLINE_CODE.matcher(withoutCodeBlocks(page.text())).replaceAll("");
      for (String link : RELATIVE_LINK.matcher(prose).results().map(one -> one.group(1)).toList()) {
        if (!exists(page.path(), link)) {
          broken.add(page.name() + ": " + link);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void pagesNamedInSources_exist() throws IOException {
    List<Path> sources = new ArrayList<>(Repository.javaSources());
    DocPage.all().forEach(page -> sources.add(page.path()));
    Path readme = Repository.root().resolve("README.md");
    List<String> broken = new ArrayList<>();
    for (Path source : sources) {
      for (var page : PAGE_PATH.matcher(Files.readString(source)).results().toList()) {
        if (!exists(readme, page.group())) {
          broken.add(source.getFileName() + ": " + page.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPage_isLinkedFromTheNearestIndex() throws IOException {
    for (DocPage page : DocPage.all()) {
      if (page.name().startsWith("docs/") && !page.path().endsWith("index.md")) {
        Path folder = page.path().getParent();
        while (!Files.exists(folder.resolve("index.md"))) {
          folder = folder.getParent();
        }
        assertThat(folder.resolve("index.md"))
            .content()
            .contains("](" + folder.relativize(page.path()).toString().replace('\\', '/'));
      }
    }
  }

  private static boolean exists(Path page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  /** Returns the anchors that GitHub derives from the headings of a page. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(withoutCodeBlocks(Files.readString(page)))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(title -> title.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .toList();
  }

  private static String withoutCodeBlocks(String text) {
    return CODE_BLOCK.matcher(text).replaceAll("");
  }
}
