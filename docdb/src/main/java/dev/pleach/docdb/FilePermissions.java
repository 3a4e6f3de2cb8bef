package dev.pleach.docdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the permissions of the files that {@link WholeFile} creates. A drive without permissions,
 * such as FAT, ignores or refuses the changes, which is not an error.
 */
final class FilePermissions {
  private static final Logger LOG = LoggerFactory.getLogger(FilePermissions.class);

  private interface Change {
    void apply() throws IOException;
  }

  private FilePermissions() {}

  /** Creates a file that only its owner may access. Throws if the file exists. */
  static OutputStream createForOwner(Path file) throws IOException {
    Set<StandardOpenOption> options =
        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    if (isPosix(file)) {
      var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
      return Channels.newOutputStream(Files.newByteChannel(file, options, mode));
    }
    OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
    tryChange(file, () -> restrictAcl(file));
    return out;
  }

  /**
   * Grants access to the owner only. The group Administrators owns the files of an elevated
   * process, so the current user then gets access too.
   */
  private static void restrictAcl(Path file) throws IOException {
    AclFileAttributeView view = Files.getFileAttributeView(file, AclFileAttributeView.class);
    if (view != null) {
      AclEntry.Builder entry =
          AclEntry.newBuilder()
              .setType(AclEntryType.ALLOW)
              .setPermissions(AclEntryPermission.values());
      List<AclEntry> entries = new ArrayList<>();
      entries.add(entry.setPrincipal(view.getOwner()).build());
      if (view.getOwner() instanceof GroupPrincipal) {
        var users = file.getFileSystem().getUserPrincipalLookupService();
        String user = System.getProperty("user.name", "");
        entries.add(entry.setPrincipal(users.lookupPrincipalByName(user)).build());
      }
      view.setAcl(entries);
    }
  }

  /**
   * Copies the permissions of a file to another file, and also the group and the owner if the
   * process may change them. If the group cannot be copied, the target's own group gets only the
   * permissions of all other users.
   */
  static void copy(Path source, Path target) {
    tryChange(
        target, isPosix(target) ? () -> copyMode(source, target) : () -> copyAcl(source, target));
  }

  private static void copyMode(Path source, Path target) throws IOException {
    PosixFileAttributes wanted = Files.readAttributes(source, PosixFileAttributes.class);
    // Another user who can write to the folder must not redirect the changes with a link.
    PosixFileAttributeView view =
        Files.getFileAttributeView(target, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    tryChange(target, () -> view.setGroup(wanted.group()));
    String mode = PosixFilePermissions.toString(wanted.permissions());
    String others = mode.substring(6);
    boolean hasSameGroup = view.readAttributes().group().equals(wanted.group());
    view.setPermissions(
        PosixFilePermissions.fromString(
            hasSameGroup ? mode : mode.substring(0, 3) + others + others));
    view.setOwner(wanted.owner()); // This comes last, because only the owner may change the mode.
  }

  private static void copyAcl(Path source, Path target) throws IOException {
    AclFileAttributeView wanted = Files.getFileAttributeView(source, AclFileAttributeView.class);
    AclFileAttributeView view = Files.getFileAttributeView(target, AclFileAttributeView.class);
    if (wanted != null && view != null) {
      // An empty list would deny all access. Java also reports it for a drive without ACLs.
      if (!wanted.getAcl().isEmpty()) {
        view.setAcl(wanted.getAcl());
      }
      view.setOwner(wanted.getOwner());
    }
  }

  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static void tryChange(Path file, Change change) {
    try {
      change.apply();
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("the permissions or the owner of {} cannot be changed", file, e);
    }
  }
}
