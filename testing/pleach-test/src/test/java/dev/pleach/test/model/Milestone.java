package dev.pleach.test.model;

/** Names the situations that a soak run counts, to show that the scenarios reach them. */
enum Milestone {
  /** A device has written a purge record. */
  PURGED,
  /** Several devices have purged the same document. */
  PURGED_BY_SEVERAL_DEVICES,
  /** A document has differed from its twin, because a concurrent edit needed a purged value. */
  VALUE_MISSING_AFTER_CONCURRENT_EDIT,
  /** A document with commits of a demoted member has differed from its twin. */
  VALUE_MISSING_AFTER_CHANGE_OF_RIGHTS,
  /** A device has replaced a stub with its original. */
  ORIGINAL_RESTORED,
  /** A revoked purge has remained, because no device had the originals. */
  REVOKED_WITHOUT_ORIGINALS,
  /** The disks were searched for a purged value. */
  PURGED_VALUE_SEARCHED,
  /** A removal of a lost phone had to be final. */
  FINAL_REMOVAL,
  /** A removal that had to be final has repeated an earlier removal. */
  REPEATED_REMOVAL,
  /** A removal of a lost phone could not be final. */
  LIMITED_REMOVAL,
  /** A device had to revoke a write of a thief. */
  THIEF_WRITE_REVOKED,
  /** A device had to ignore a device that a thief has added. */
  THIEF_DEVICE_IGNORED,
  /** A device had to ignore a thief's removal of the member's other phone. */
  THIEF_REMOVAL_IGNORED,
  /** A subscriber that reached only the host was compared with a full member. */
  COMPARED_AT_HOST,
  /** A subscriber that reached the host and a member was compared with a full member. */
  COMPARED_AT_HOST_AND_MEMBER,
  /** A subscriber that reached only the host had to report a complete coverage. */
  COVERAGE_REQUIRED
}
