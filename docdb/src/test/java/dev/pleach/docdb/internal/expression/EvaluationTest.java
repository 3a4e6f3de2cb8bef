package dev.pleach.docdb.internal.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits of expressions, and that the manual lists every operator. */
class EvaluationTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ['$$value','$$value'] | steps
          {'$concat':['$$value','$$value']} | steps
          {'$replaceAll':{'input':'$$value','find':'a','replacement':'$$value'}} | 64 MiB
          {'$map':{'input':{'$range':[0,1000]},'in':1}} | steps
          {'$range':[0,2000000000]} | 4194304 values
          {'a':'$$value'} | nested deeper than 200
          """)
  void evaluate_growingLoop_throwsAtALimit(String body, String message) {
    String loop = "{'$reduce':{'input':{'$range':[0,1000]},'initialValue':'aa','in':" + body + "}}";
    Function<Row, Value> expression =
        new ExpressionParser(QueryContext.deterministic(200_000))
            .function(Json.parse(loop.replace('\'', '"')));
    assertThatThrownBy(() -> expression.apply(Row.of(Value.NULL)))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(message);
  }

  @Test
  void operators_areAllInTheManual() throws IOException {
    String manual = Files.readString(Path.of("../docs/reference/aggregation.md"));
    assertThat(OperatorTable.ALL.names()).isSubsetOf(manual.split("[^$\\w]+"));
  }
}
