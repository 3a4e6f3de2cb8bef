package dev.pleach.node.docs;

import static java.util.stream.Collectors.joining;

import dev.pleach.inspector.internal.http.ApiEntry;
import dev.pleach.inspector.internal.http.ApiEntry.Field;
import dev.pleach.inspector.internal.http.ApiEntry.ResponseKind;
import java.util.List;

/** Generates the tables of the HTTP reference. */
public final class HttpPage {
  private HttpPage() {}

  /** Returns Markdown with one table for each section. */
  public static String render(List<ApiEntry> entries) {
    Markdown page = new Markdown();
    for (String section : entries.stream().map(ApiEntry::section).distinct().toList()) {
      List<ApiEntry> rows =
          entries.stream().filter(entry -> entry.section().equals(section)).toList();
      page.heading(2, section);
      if (rows.get(0).isRoute()) {
        page.tableHeader("Route", "Purpose", "Request", "Response");
        rows.forEach(route -> addRoute(page, route));
      } else {
        page.tableHeader("Type", "Definition", "Notes");
        rows.forEach(type -> page.row(type.name(), cell(type.fields()), type.description()));
      }
    }
    return page.toString();
  }

  private static void addRoute(Markdown page, ApiEntry route) {
    page.row(
        Markdown.code((route.isJsonRoute() ? "" : "/v1/") + route.name()),
        route.description(),
        cell(route.request()),
        label(route.responseKind()) + cell(route.response()));
  }

  private static String label(ResponseKind kind) {
    return switch (kind) {
      case RESPONSE -> "";
      case LINES -> "List: ";
      case PROGRESS -> "Progress: ";
      case STREAM -> "Stream: ";
    };
  }

  private static String cell(List<Field> fields) {
    return fields.isEmpty() ? "none" : fields.stream().map(HttpPage::format).collect(joining(", "));
  }

  private static String format(Field field) {
    String type = field.type().replace("|", " or ").replace('\'', '"');
    return field.hasName()
        ? Markdown.code(field.name() + (field.isRequired() ? "" : "?")) + " " + type
        : type;
  }
}
