package dev.pleach.benchmark.databases;

import java.util.List;

/** A document of the comparison. No text contains a character that JSON would escape. */
record Person(
    String id,
    String name,
    String email,
    int age,
    String city,
    boolean active,
    List<String> tags,
    String note) {

  /** Returns the id of the person with a number. */
  static String id(int number) {
    // The operator + may generate classes at run time, which would add to the measured start.
    return "person".concat(Integer.toString(number));
  }

  /** Parses the result of {@link #toLine}. */
  static Person parse(String line) {
    String[] fields = line.split("\t", -1);
    return new Person(
        fields[0],
        fields[1],
        fields[2],
        Integer.parseInt(fields[3]),
        fields[4],
        Boolean.parseBoolean(fields[5]),
        List.of(fields[6].split(",", -1)),
        fields[7]);
  }

  Person withAge(int newAge) {
    return new Person(id, name, email, newAge, city, active, tags, note);
  }

  /** Returns the fields with tabs between them, so that a process needs no JSON parser. */
  String toLine() {
    return String.join(
        "\t",
        id,
        name,
        email,
        Integer.toString(age),
        city,
        Boolean.toString(active),
        String.join(",", tags),
        note);
  }

  String toJson() {
    return """
    {"_id":"%s","name":"%s","email":"%s","age":%s,"city":"%s","active":%s,"tags":["%s"],"note":"%s"}\
    """
        .formatted(id, name, email, age, city, active, String.join("\",\"", tags), note);
  }
}
