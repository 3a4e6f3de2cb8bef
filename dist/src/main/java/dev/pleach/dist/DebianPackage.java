package dev.pleach.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DataConsumer;
import org.vafer.jdeb.DataProducer;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.shaded.commons.compress.archivers.tar.TarArchiveEntry;
import org.vafer.jdeb.shaded.commons.compress.archivers.tar.TarConstants;
import org.vafer.jdeb.utils.MapVariableResolver;

/** An installation for Linux as a package for Debian and Ubuntu, with the scripts in src/debian. */
final class DebianPackage {
  private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(\\d+)");

  private DebianPackage() {}

  static Path write(Sources sources, Installation installation)
      throws IOException, PackagingException {
    // So a snapshot is older than its release.
    String version = sources.version().replace('-', '~');
    String architecture = installation.platform().architecture();
    Path deb = sources.target().resolve("pleach_" + version + "_" + architecture + ".deb");
    DataProducer files = consumer -> produce(installation, consumer);
    DebMaker maker = new DebMaker(new Warnings(), List.of(files), List.of());
    maker.setControl(sources.file("debian").toFile());
    maker.setResolver(
        new MapVariableResolver(
            Map.of(
                "version", version, "architecture", architecture, "glibc", glibc(installation))));
    maker.setEncoding(StandardCharsets.UTF_8);
    maker.setCompression("gzip");
    maker.setDeb(deb.toFile());
    maker.makeDeb();
    return deb;
  }

  /** The newest version of glibc whose symbols a library of the runtime asks for. */
  static String glibc(Installation installation) throws IOException {
    int minor = 0;
    for (Map.Entry<String, Path> file : installation.files().entrySet()) {
      if (file.getKey().endsWith(".so") || file.getKey().startsWith("runtime/bin/")) {
        Matcher named = GLIBC.matcher(Files.readString(file.getValue(), ISO_8859_1));
        while (named.find()) {
          minor = Math.max(minor, Integer.parseInt(named.group(1)));
        }
      }
    }
    return "2." + minor;
  }

  private static void produce(Installation installation, DataConsumer consumer) throws IOException {
    for (Map.Entry<String, Path> file : installation.files().entrySet()) {
      TarArchiveEntry entry = new TarArchiveEntry(place(file.getKey()));
      entry.setNames("root", "root");
      entry.setSize(Files.size(file.getValue()));
      entry.setMode(Installation.mode(file.getKey()));
      try (InputStream content = Files.newInputStream(file.getValue())) {
        consumer.onEachFile(content, entry);
      }
    }
    TarArchiveEntry link = new TarArchiveEntry("usr/bin/pleach", TarConstants.LF_SYMLINK);
    link.setNames("root", "root");
    link.setMode(0777);
    link.setLinkName("../lib/pleach/bin/pleach");
    consumer.onEachLink(link);
  }

  private static String place(String name) {
    return switch (name) {
      case "etc/pleach.properties" -> "etc/pleach/pleach.properties";
      case "etc/pleach.service" -> "usr/lib/systemd/system/pleach.service";
      case "LICENSE" -> "usr/share/doc/pleach/copyright";
      case "THIRD-PARTY.md" -> "usr/share/doc/pleach/THIRD-PARTY.md";
      default ->
          name.startsWith("docs/")
              ? name.replaceFirst("docs", "usr/share/doc/pleach")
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
