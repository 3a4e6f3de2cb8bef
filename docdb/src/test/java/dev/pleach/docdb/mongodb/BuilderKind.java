package dev.pleach.docdb.mongodb;

import com.mongodb.client.model.Accumulators;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.Updates;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import java.util.List;

/** A class of Pleach with static builders, and its counterpart in MongoDB's driver. */
enum BuilderKind {
  FILTER(Filter.class, Filters.class),
  UPDATE(Update.class, Updates.class),
  SORT(Sort.class, Sorts.class),
  ACCUMULATOR(Accumulator.class, Accumulators.class),
  STAGE(Stage.class, Aggregates.class);

  final Class<?> pleachClass;
  final Class<?> driverClass;

  BuilderKind(Class<?> pleachClass, Class<?> driverClass) {
    this.pleachClass = pleachClass;
    this.driverClass = driverClass;
  }

  /** Returns the paths that the builders receive as their first argument. */
  List<String> paths() {
    return switch (this) {
      case FILTER, SORT, STAGE -> List.of("v");
      case UPDATE -> List.of("n", "list", "objects");
      case ACCUMULATOR -> List.of("out");
    };
  }

  /** Returns the lists of arguments that read the field {@code v}, in each library's notation. */
  List<List<BuilderArgument>> fieldReferences() {
    var field = new BuilderArgument("field v", "v", "$v");
    return switch (this) {
      case FILTER, UPDATE, SORT -> List.of();
      case ACCUMULATOR -> List.of(List.of(BuilderArgument.string("out"), field));
      case STAGE -> List.of(List.of(field));
    };
  }
}
