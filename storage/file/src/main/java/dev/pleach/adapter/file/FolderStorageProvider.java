package dev.pleach.adapter.file;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Opens a folder as remote storage. The folder can be on a removable drive or on a server, or a
 * tool such as Dropbox, Nextcloud or Syncthing can synchronize it between devices. An address looks
 * like {@code folder:/home/ann/notes}, {@code folder:~/notes} or {@code folder:C:\Users\ann\notes},
 * or is relative to the working directory.
 *
 * <p>A folder is {@linkplain dev.pleach.port.ContentStore#isOnThisDevice on this device}, unless
 * the folder is on another computer, or on a drive that Linux reports as removable and that
 * contains neither the data folder nor the home directory.
 *
 * <p>The first call to the storage creates a missing folder if its parent exists. While the folder
 * cannot be created, and whenever it has disappeared, calls throw {@link
 * dev.pleach.port.StorageException}.
 */
public final class FolderStorageProvider implements RemoteStorageProvider {
  private static final List<Path> MOUNT_ROOTS =
      List.of(
          Paths.get("/media"), Paths.get("/mnt"), Paths.get("/run/media"), Paths.get("/Volumes"));

  /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
  public FolderStorageProvider() {}

  @Override
  public String name() {
    return "folder";
  }

  @Override
  public RemoteStorage open(String address) {
    return open(address, Paths.get(""));
  }

  @Override
  public RemoteStorage open(String address, Path dataFolder) {
    Path root = FolderAddress.parse(address);
    Folder folder = new Folder(root, MOUNT_ROOTS);
    BooleanSupplier isOnThisDevice =
        new OwnVolumeCheck(
            root, List.of(dataFolder, Paths.get(System.getProperty("user.home", ""))));
    return new RemoteStorage(
        "folder:" + folder,
        new FolderContentStore(folder, isOnThisDevice),
        new FolderRecordStore(folder));
  }
}
