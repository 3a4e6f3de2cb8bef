package dev.pleach.test.year;

/**
 * A difference between what a user sees and what the user may expect.
 *
 * @param subject the device, document or photo; findings with equal subjects form one case
 * @param detail the situation and the values, by which a {@link KnownFailure} is recognized
 */
record Finding(Symptom symptom, String subject, String detail) {
  boolean isSameCaseAs(Finding other) {
    return symptom == other.symptom && subject.equals(other.subject);
  }
}
