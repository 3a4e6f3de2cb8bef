package dev.pleach.test.year;

import java.util.function.Function;

/** The applications of the year test. */
enum Application {
  NOTES(2, NotesYear::new),
  PHONE_NOTES(1, PhoneNotesYear::new),
  FIELD(1 + Rates.Field.TECHNICIANS, FieldYear::new),
  FARM(1 + Rates.Farm.WORKERS, FarmYear::new),
  TILLS(3, TillYear::new),
  CLUB(5, ClubYear::new),
  CHAT(Rates.Chat.MEMBERS, ChatYear::new),
  DIARY(1, DiaryYear::new);

  /** The usual number of devices, without a host. */
  final int devices;

  private final Function<World, Year<?>> routine;

  Application(int devices, Function<World, Year<?>> routine) {
    this.devices = devices;
    this.routine = routine;
  }

  Year<?> routine(World world) {
    return routine.apply(world);
  }
}
