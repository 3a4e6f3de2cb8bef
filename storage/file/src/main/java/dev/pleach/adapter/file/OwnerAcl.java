package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts a file to its owner on a file system that has access control lists (ACLs) instead of
 * POSIX permissions, as on Windows. The methods do nothing on other file systems.
 */
final class OwnerAcl {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerAcl.class);

  private OwnerAcl() {}

  /**
   * Replaces the ACL of a new file or directory with one that grants access to the owner only.
   * Files that are later created in a directory inherit the ACL. A failure is not an error, because
   * FAT and some network drives have no ACLs; {@link #isMissing} detects such a drive.
   */
  static void apply(Path path) {
    Optional<AclFileAttributeView> view = view(path);
    if (view.isEmpty()) {
      return;
    }
    try {
      List<AclEntry> entries = new ArrayList<>();
      for (UserPrincipal owner : owners(path, view.get())) {
        entries.add(fullAccess(owner, Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)));
      }
      view.get().setAcl(entries);
    } catch (IOException e) {
      LOG.debug("the access control list of {} cannot be set", path, e);
    }
  }

  /** Returns true if the file system has ACLs, and the path is not restricted to its owner. */
  static boolean isMissing(Path path) {
    Optional<AclFileAttributeView> view = view(path);
    if (view.isEmpty()) {
      return false;
    }
    try {
      List<UserPrincipal> owners = owners(path, view.get());
      List<AclEntry> entries = view.get().getAcl();
      return entries.isEmpty()
          || entries.stream().anyMatch(entry -> !owners.contains(entry.principal()));
    } catch (IOException _) {
      return true;
    }
  }

  private static Optional<AclFileAttributeView> view(Path path) {
    return OwnerOnlyFiles.isPosix(path)
        ? Optional.empty()
        : Optional.ofNullable(
            Files.getFileAttributeView(
                path, AclFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
  }

  /**
   * Returns the owner, and also the current user if the owner is a group. The group Administrators
   * owns the files of an elevated process, and the same user must be able to read them without
   * elevation.
   */
  private static List<UserPrincipal> owners(Path path, AclFileAttributeView view)
      throws IOException {
    UserPrincipal owner = view.getOwner();
    if (!(owner instanceof GroupPrincipal)) {
      return List.of(owner);
    }
    try {
      String user = System.getProperty("user.name", "");
      return List.of(
          owner, path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
    } catch (UserPrincipalNotFoundException _) {
      return List.of(owner);
    }
  }

  private static AclEntry fullAccess(UserPrincipal principal, boolean isDirectory) {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(principal)
            .setPermissions(EnumSet.allOf(AclEntryPermission.class));
    if (isDirectory) {
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    return entry.build();
  }
}
