package expenses;

import dev.pleach.docdb.Attachment;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Optional;

/** A payment that a member has made for the club. */
record Expense(
    String id, Instant created, String title, BigDecimal amount, Optional<Attachment> receipt) {
  /** Returns a copy with the values that a user has typed, or throws a message for the user. */
  Expense withInput(String newTitle, String newAmount) {
    if (newTitle.isBlank()) {
      throw new RefusalException("Enter what the expense was for.");
    }
    // "1,250" is rejected, because its value depends on the country.
    String number = newAmount.strip().replace(',', '.');
    if (!number.matches("\\d{1,9}(\\.\\d{1,2})?")) {
      throw new RefusalException("Enter an amount such as 12.50, 12,50 or 1250.");
    }
    return new Expense(id, created, newTitle.strip(), new BigDecimal(number).setScale(2), receipt);
  }

  /** Returns an expense without an id. Pleach generates an id that identifies the creator. */
  static Expense blank() {
    return new Expense(null, Instant.now(), "", BigDecimal.ZERO, Optional.empty());
  }
}
