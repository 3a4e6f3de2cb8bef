package dev.pleach.verification.homes;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Shares photos. The arguments are a data folder, a command, and the command's argument. */
public final class Album {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private Album() {}

  public static void main(String[] args) throws IOException {
    try (Pleach pleach = Pleach.open(Path.of(args[0]))) {
      switch (args[1]) {
        case "create" -> create(pleach, args[2]);
        case "join" -> pleach.join(args[2]).setName("album").awaitCollection("photos", TIMEOUT);
        case "add" -> add(pleach, Path.of(args[2]));
        case "save" -> save(pleach, Path.of(args[2]));
        default -> throw new IllegalArgumentException("use create, join, add or save");
      }
      System.out.println(pleach.sync(TIMEOUT).outcome());
    }
  }

  private static void create(Pleach pleach, String server) {
    pleach.setRelay(server);
    DatabaseOptions options =
        DatabaseOptions.defaults()
            .withMemberName("Alice")
            .withRecoveryLink(link -> System.out.println("Recovery link, for paper: " + link));
    Database album = pleach.privateDatabase("album", options);
    album.createCollection("photos");
    album.hostAt(server);
    System.out.println("Invite: " + album.members().invite(InviteTerms.of(Role.WRITE)).link());
  }

  private static void add(Pleach pleach, Path file) throws IOException {
    Attachment photo = pleach.attachments().put(file);
    photos(pleach).insertOne(Document.of("photo", photo));
  }

  private static void save(Pleach pleach, Path folder) throws IOException {
    pleach.sync(TIMEOUT);
    Files.createDirectories(folder);
    for (Document document : photos(pleach).find().toList()) {
      Attachment photo = document.attachment("photo").orElseThrow();
      try (InputStream bytes = pleach.attachments().open(photo)) {
        Files.write(Files.createTempFile(folder, "photo-", ".jpg"), bytes.readAllBytes());
      }
    }
  }

  private static Collection photos(Pleach pleach) {
    return pleach.findDatabase("album").orElseThrow().collection("photos");
  }
}
