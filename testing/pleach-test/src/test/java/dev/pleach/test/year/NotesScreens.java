package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reads the screens of the notes for the routines that use this application. */
abstract class NotesScreens extends Year<NotesApp> {
  NotesScreens(World world) {
    super(world);
  }

  @Override
  public Map<String, String> facts(NotesApp app, String id) {
    Map<String, String> facts = new HashMap<>();
    app.find(id)
        .ifPresent(
            note -> {
              facts.putAll(Map.of(EXISTS, ONCE, "title", note.title()));
              NotesWork.words(note.body()).forEach(word -> Screens.countCopy(facts, word.group(1)));
              note.photos().forEach(photo -> Screens.countCopy(facts, Photo.of(photo).field()));
            });
    return facts;
  }

  @Override
  public long countDocuments(NotesApp app) {
    return app.count();
  }

  @Override
  public Set<String> allowedPresence(Ledger ledger, Device<NotesApp> device, String id) {
    Set<String> erasure = ledger.allowed(device.copy, id, NotesWork.ERASED);
    if (!erasure.contains(ABSENT)) {
      return Set.of(ABSENT);
    }
    Set<String> allowed = ledger.allowed(device.copy, id, EXISTS);
    if (erasure.contains(ONCE)) {
      allowed.add(ABSENT);
    }
    return allowed;
  }
}
