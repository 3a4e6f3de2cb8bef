package dev.pleach.adapter.file;

import dev.pleach.port.support.internal.ServerLocator.Location;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Looks for evidence that a drive is a server or a removable drive. A drive without such evidence
 * counts as a part of this device. Thread-safe.
 *
 * <p>Only Linux gives evidence for a removable drive. On Windows, the cached drive of a cloud tool
 * may claim to be removable, and on macOS a disk image looks like a USB stick.
 */
final class DriveClassifier {
  /**
   * The network file systems of Linux, macOS and BSD. The set omits {@code 9p} and {@code
   * virtiofs}, which usually share a disk of the same computer, and WebDAV and FUSE, whose clients
   * may upload later.
   */
  private static final Set<String> NETWORK_TYPES =
      Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "afpfs", "afs", "ceph", "lustre");

  /**
   * The file systems that an SMB server reports to Windows. The shared folder of a virtual machine
   * and the drive of a cloud tool also have a network path, but usually report another type.
   */
  private static final Set<String> SMB_TYPES = Set.of("ntfs", "refs");

  /** Finds the server in {@code nas:/export}, {@code //ann@nas/share} and a Windows share. */
  private static final Pattern SERVER =
      Pattern.compile("[/\\\\]*(?:[^/\\\\]*@)?(\\[[^\\]]*\\]|[^:/\\\\]+)[:/\\\\]");

  /** Matches the servers through which FUSE-T, WSL and virtual machines share a local disk. */
  private static final Pattern LOCAL_SERVER =
      Pattern.compile("(?i)fuse-t|wsl\\$|vboxs(vr|rv)|vmware-host|\\.host|\\.?psf|mac|tsclient");

  private static final Pattern USB_BUS = Pattern.compile("/usb\\d+/");

  private final Path blockDevices;
  private final Function<String, Location> locator;

  /**
   * Creates the classifier.
   *
   * @param blockDevices the folder {@code /sys/class/block} of Linux, which may be absent
   * @param locator locates a server by its host name
   */
  DriveClassifier(Path blockDevices, Function<String, Location> locator) {
    this.blockDevices = blockDevices;
    this.locator = locator;
  }

  /**
   * Returns true if the drive is a server or a removable drive.
   *
   * @param root the root of the folder's real path, which names the server of a Windows share
   */
  boolean isExternal(FileStore drive, String root) throws IOException {
    String type = drive.type().toLowerCase(Locale.ROOT);
    // The type "fuseblk" is a driver for a real disk, such as NTFS-3G.
    if (type.contains("fuse") && !type.equals("fuseblk")) {
      return false;
    }
    if (root.startsWith("\\\\")) {
      return SMB_TYPES.contains(type) && !isLocalShare(root);
    }
    if (NETWORK_TYPES.contains(type)) {
      return !isLocalShare(drive.name());
    }
    if (drive.name().startsWith("/dev/")) {
      Path node = Paths.get(drive.name());
      Path name = (Files.exists(node) ? node.toRealPath() : node).getFileName();
      Path device = blockDevices.resolve(String.valueOf(name));
      if (Files.exists(device)) {
        return isRemovable(device.toRealPath());
      }
    }
    return false;
  }

  /**
   * A mounted server whose name cannot be resolved is not local, because the system also finds
   * servers by other means, such as Bonjour.
   */
  private boolean isLocalShare(String share) {
    Matcher server = SERVER.matcher(share);
    return server.lookingAt()
        && (LOCAL_SERVER.matcher(server.group(1)).matches()
            || locator.apply(server.group(1)) == Location.THIS_COMPUTER);
  }

  /** USB hard disks report that they are not removable, so the bus counts too. */
  private static boolean isRemovable(Path device) throws IOException {
    Path disk = Files.exists(device.resolve("partition")) ? device.resolve("..") : device;
    Path flag = disk.resolve("removable");
    return USB_BUS.matcher(device.toString()).find()
        || (Files.exists(flag)
            && new String(Files.readAllBytes(flag), StandardCharsets.US_ASCII).startsWith("1"))
        || isOnRemovableDisks(device.resolve("slaves"));
  }

  /** An encrypted or logical volume lists the disks that contain its data. */
  private static boolean isOnRemovableDisks(Path list) throws IOException {
    boolean hasDisks = false;
    if (Files.isDirectory(list)) {
      try (DirectoryStream<Path> disks = Files.newDirectoryStream(list)) {
        for (Path disk : disks) {
          if (!isRemovable(disk.toRealPath())) {
            return false;
          }
          hasDisks = true;
        }
      }
    }
    return hasDisks;
  }
}
