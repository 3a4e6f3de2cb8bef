package dev.pleach.adapter.file;

import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.List;

/**
 * Folders as storages: on a drive that is carried about, on a server, or one that a tool such as
 * Dropbox, Nextcloud or Syncthing keeps alike on several devices. Addresses are {@code
 * folder:/home/ann/notes}, {@code folder:~/notes}, {@code folder:C:\Users\ann\notes}, or relative
 * to the working directory.
 *
 * <p>A folder that is missing is made if its parent is there, at the first call; until then and
 * whenever it has gone, calls throw {@link dev.pleach.port.StorageException}.
 */
public final class FolderStorageProvider implements RemoteStorageProvider {
  private static final List<Path> DRIVES =
      List.of(
          Paths.get("/media"), Paths.get("/mnt"), Paths.get("/run/media"), Paths.get("/Volumes"));

  /** For {@link java.util.ServiceLoader}. */
  public FolderStorageProvider() {}

  @Override
  public String name() {
    return "folder";
  }

  @Override
  public RemoteStorage open(String address) {
    Folder folder = new Folder(FolderAddress.path(address), DRIVES);
    return new RemoteStorage(
        "folder:" + folder, new FolderContents(folder), new FolderRecords(folder));
  }
}
