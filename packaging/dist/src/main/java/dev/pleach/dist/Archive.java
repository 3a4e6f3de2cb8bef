package dev.pleach.dist;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes an installation as a ZIP or tar archive, which the target system can unpack without
 * additional tools.
 */
final class Archive {
  private static final int BUFFER_BYTES = 1 << 16;

  private Archive() {}

  static Path write(SourceTree sources, Installation installation) throws IOException {
    String top = "pleach-" + sources.version();
    Platform platform = installation.platform();
    String name = top + "-" + platform.label() + (platform.isWindows() ? ".zip" : ".tar.gz");
    Path archive = sources.target().resolve(name);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive))) {
      if (platform.isWindows()) {
        zip(installation, top, out);
      } else {
        tar(installation, top, out);
      }
    }
    return archive;
  }

  private static void zip(Installation installation, String top, OutputStream out)
      throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Map.Entry<String, Path> file : installation.files().entrySet()) {
        zip.putNextEntry(new ZipEntry(top + "/" + file.getKey()));
        Files.copy(file.getValue(), zip);
      }
    }
  }

  private static void tar(Installation installation, String top, OutputStream out)
      throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(new GZIPOutputStream(out, BUFFER_BYTES))) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      for (Map.Entry<String, Path> file : installation.files().entrySet()) {
        TarArchiveEntry entry = new TarArchiveEntry(top + "/" + file.getKey());
        entry.setSize(Files.size(file.getValue()));
        entry.setMode(Installation.mode(file.getKey()));
        tar.putArchiveEntry(entry);
        Files.copy(file.getValue(), tar);
        tar.closeArchiveEntry();
      }
    }
  }
}
