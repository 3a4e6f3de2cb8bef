package dev.pleach.starter;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.Watch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.function.Consumer;

/** Shares a shopping list. The arguments are a data folder and an optional invite link. */
public final class ShoppingList {
  private ShoppingList() {}

  public static void main(String[] args) {
    run(args, new Scanner(System.in, StandardCharsets.UTF_8), System.out::println);
  }

  static void run(String[] args, Scanner input, Consumer<String> output) {
    try (Pleach pleach = Pleach.open(Path.of(args[0]))) {
      if (args.length > 1) {
        pleach.join(args[1]).setName("home").awaitCollection("items", Duration.ofMinutes(1));
      }
      DatabaseOptions options =
          DatabaseOptions.defaults()
              .withRecoveryLink(link -> output.accept("Keep this recovery link on paper: " + link));
      Database database = pleach.privateDatabase("home", options);
      Collection items = database.createCollection("items");
      if (database.members().self().flatMap(Member::role).orElse(Role.READ) == Role.OWNER) {
        output.accept("Invite: " + database.members().invite(InviteTerms.of(Role.WRITE)).link());
      }

      Watch watch = items.find().watch((documents, changes) -> output.accept(documents.toString()));
      while (input.hasNext() && !input.hasNext("quit")) {
        items.updateOne(
            Filter.eq("_id", input.next()), Update.inc("count", 1), UpdateOptions.upsert());
      }
      watch.close();
    }
  }
}
