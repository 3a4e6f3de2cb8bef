package dev.pleach.dist;

import com.google.cloud.tools.jib.api.CacheDirectoryCreationException;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * Writes a Linux installation as a container image file for {@code docker load} and Podman. The
 * image uses the system libraries of the build machine.
 */
final class ContainerImage {
  private static final String USER = "10001:10001";
  private static final String ROOT = "0:0";
  private static final String DATA = "/var/lib/pleach";
  private static final String SETTINGS = "/etc/pleach/pleach.properties";

  /** The environment, which makes the volume the default data directory of every command. */
  private static final Map<String, String> ENVIRONMENT =
      Map.of("PATH", "/opt/pleach/bin:/bin", "LANG", "C.UTF-8", "XDG_DATA_HOME", "/var/lib");

  private ContainerImage() {}

  static Path write(SourceTree sources, Installation installation)
      throws IOException,
          InvalidImageReferenceException,
          InterruptedException,
          RegistryException,
          CacheDirectoryCreationException,
          ExecutionException {
    Platform platform = installation.platform();
    String name = "pleach-" + sources.version() + "-" + platform.label() + "-image.tar";
    Path image = sources.target().resolve(name);
    Path cache = sources.work().resolve("layers");
    Jib.fromScratch()
        .setPlatforms(
            Set.of(
                new com.google.cloud.tools.jib.api.buildplan.Platform(
                    platform.architecture(), "linux")))
        .addFileEntriesLayer(baseLayer(sources, installation))
        .addFileEntriesLayer(nodeLayer(installation))
        .setEntrypoint("/opt/pleach/bin/pleach")
        .setProgramArguments("start", "--config", SETTINGS)
        .setEnvironment(ENVIRONMENT)
        .setUser(USER)
        .setWorkingDirectory(AbsoluteUnixPath.get(DATA))
        .addVolume(AbsoluteUnixPath.get(DATA))
        .addExposedPort(Port.tcp(4001))
        .addLabel("org.opencontainers.image.title", "Pleach node")
        .addLabel("org.opencontainers.image.version", sources.version())
        .setCreationTime(Instant.now())
        .containerize(
            Containerizer.to(TarImage.at(image).named("pleach:" + sources.version()))
                .setOfflineMode(true)
                .setBaseImageLayersCache(cache)
                .setApplicationLayersCache(cache));
    return image;
  }

  private static FileEntriesLayer baseLayer(SourceTree sources, Installation installation)
      throws IOException {
    FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("base");
    ImageBase.files(sources, installation)
        .forEach((name, file) -> add(layer, file, name, Files.isExecutable(file) ? 0755 : 0644));
    Path generated = Files.createDirectories(sources.work().resolve("base"));
    Map<String, String> texts =
        Map.of(
            "passwd",
            "root:x:0:0::/:/bin/sh\npleach:x:" + USER + "::" + DATA + ":/bin/sh\n",
            "group",
            "root:x:0:\npleach:x:10001:\n",
            "nsswitch.conf",
            "passwd: files\ngroup: files\nhosts: files dns\n");
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Path file = Files.writeString(generated.resolve(text.getKey()), text.getValue());
      add(layer, file, "/etc/" + text.getKey(), 0644);
    }
    // SQLite and WebRTC unpack their native libraries into /tmp.
    add(layer, generated, "/tmp", 0777);
    add(layer, generated, DATA, 0700, USER);
    return layer.build();
  }

  private static FileEntriesLayer nodeLayer(Installation installation) throws IOException {
    FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName("node");
    for (Map.Entry<String, Path> file : installation.files().entrySet()) {
      add(layer, file.getValue(), "/opt/pleach/" + file.getKey(), Installation.mode(file.getKey()));
    }
    add(layer, installation.folder().resolve("etc/pleach.properties"), SETTINGS, 0644);
    return layer.build();
  }

  private static void add(FileEntriesLayer.Builder layer, Path file, String name, int mode) {
    add(layer, file, name, mode, ROOT);
  }

  private static void add(
      FileEntriesLayer.Builder layer, Path file, String name, int mode, String owner) {
    try {
      layer.addEntry(
          file.toRealPath(),
          AbsoluteUnixPath.get(name),
          FilePermissions.fromOctalString(Integer.toOctalString(mode)),
          FileEntriesLayer.DEFAULT_MODIFICATION_TIME,
          owner);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
