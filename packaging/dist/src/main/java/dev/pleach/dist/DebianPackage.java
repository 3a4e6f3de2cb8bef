package dev.pleach.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DataConsumer;
import org.vafer.jdeb.DataProducer;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.shaded.commons.compress.archivers.tar.TarArchiveEntry;
import org.vafer.jdeb.shaded.commons.compress.archivers.tar.TarConstants;
import org.vafer.jdeb.utils.MapVariableResolver;

/**
 * Writes a Linux installation as a package for Debian and Ubuntu, with the scripts in src/debian.
 */
final class DebianPackage {
  private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(\\d+)");
  private static final String DOCUMENTS = "usr/share/doc/pleach/";
  private static final DateTimeFormatter CHANGELOG_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.US);
  private static final String CHANGELOG =
      """
      pleach (%s) unstable; urgency=medium

        * Package Pleach %s. CHANGELOG.md.gz lists the changes.

       -- %s  %s
      """;

  private DebianPackage() {}

  /**
   * Writes the package and returns its file.
   *
   * @param maintainer the contact for the package, as {@code Name <address>}
   */
  static Path write(SourceTree sources, Installation installation, String maintainer)
      throws IOException, PackagingException {
    // The tilde makes a snapshot sort before its release.
    String version = sources.version().replace('-', '~');
    String architecture = installation.platform().architecture();
    Path deb = sources.target().resolve("pleach_" + version + "_" + architecture + ".deb");
    SortedMap<String, Path> documents = documents(sources, version, maintainer);
    DataProducer files = consumer -> produce(installation, documents, consumer);
    DebMaker maker = new DebMaker(new Warnings(), List.of(files), List.of());
    maker.setControl(sources.file("debian").toFile());
    maker.setResolver(
        new MapVariableResolver(
            Map.of(
                "version",
                version,
                "architecture",
                architecture,
                "glibc",
                glibc(installation),
                "maintainer",
                maintainer)));
    maker.setEncoding(StandardCharsets.UTF_8);
    maker.setCompression("gzip");
    maker.setDeb(deb.toFile());
    maker.makeDeb();
    return deb;
  }

  /** Returns the newest glibc version whose symbols a library of the runtime requires. */
  static String glibc(Installation installation) throws IOException {
    int minor = 0;
    for (Map.Entry<String, Path> file : installation.files().entrySet()) {
      if (file.getKey().endsWith(".so") || file.getKey().startsWith("runtime/bin/")) {
        Matcher versions = GLIBC.matcher(Files.readString(file.getValue(), ISO_8859_1));
        while (versions.find()) {
          minor = Math.max(minor, Integer.parseInt(versions.group(1)));
        }
      }
    }
    return "2." + minor;
  }

  /** Returns the documents that Debian's policy requires, by their names in the package. */
  private static SortedMap<String, Path> documents(
      SourceTree sources, String version, String maintainer) throws IOException {
    String date = CHANGELOG_DATE.format(ZonedDateTime.now(ZoneOffset.UTC));
    Map<String, String> changelogs =
        Map.of(
            "changelog.gz", CHANGELOG.formatted(version, sources.version(), maintainer, date),
            "CHANGELOG.md.gz", Files.readString(sources.root().resolve("CHANGELOG.md")));
    SortedMap<String, Path> documents = new TreeMap<>();
    for (Map.Entry<String, String> changelog : changelogs.entrySet()) {
      Path file = sources.work().resolve(changelog.getKey());
      GzipParameters parameters = new GzipParameters();
      parameters.setCompressionLevel(Deflater.BEST_COMPRESSION);
      try (OutputStream out =
          new GzipCompressorOutputStream(Files.newOutputStream(file), parameters)) {
        out.write(changelog.getValue().getBytes(StandardCharsets.UTF_8));
      }
      documents.put(DOCUMENTS + changelog.getKey(), file);
    }
    documents.put(DOCUMENTS + "copyright", sources.file("debian-doc/copyright"));
    documents.put(
        "usr/share/lintian/overrides/pleach", sources.file("debian-doc/lintian-overrides"));
    return documents;
  }

  private static void addFile(DataConsumer consumer, String name, Path file, int mode)
      throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setNames("root", "root");
    entry.setSize(Files.size(file));
    entry.setMode(mode);
    try (InputStream content = Files.newInputStream(file)) {
      consumer.onEachFile(content, entry);
    }
  }

  private static void produce(
      Installation installation, Map<String, Path> documents, DataConsumer consumer)
      throws IOException {
    for (Map.Entry<String, Path> file : installation.files().entrySet()) {
      addFile(
          consumer,
          pathInPackage(file.getKey()),
          file.getValue(),
          Installation.mode(file.getKey()));
    }
    for (Map.Entry<String, Path> document : documents.entrySet()) {
      addFile(consumer, document.getKey(), document.getValue(), 0644);
    }
    TarArchiveEntry link = new TarArchiveEntry("usr/bin/pleach", TarConstants.LF_SYMLINK);
    link.setNames("root", "root");
    link.setMode(0777);
    link.setLinkName("../lib/pleach/bin/pleach");
    consumer.onEachLink(link);
  }

  private static String pathInPackage(String name) {
    return switch (name) {
      case "etc/pleach.properties" -> "etc/pleach/pleach.properties";
      case "etc/pleach.service" -> "usr/lib/systemd/system/pleach.service";
      case "LICENSE", "THIRD-PARTY.md" -> DOCUMENTS + name;
      default ->
          name.startsWith("docs/") || name.startsWith(Licenses.FOLDER + "/")
              ? DOCUMENTS + name.replaceFirst("^docs/", "")
              : "usr/lib/pleach/" + name;
    };
  }

  private static final class Warnings implements Console {
    @Override
    public void debug(String message) {}

    @Override
    public void info(String message) {}

    @Override
    public void warn(String message) {
      System.err.println(message);
    }
  }
}
