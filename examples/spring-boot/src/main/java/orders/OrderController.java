package orders;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Stage;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Serves the orders as JSON. */
@RestController
class OrderController {
  private final Database shop;
  private final Collection orders;

  OrderController(Database shop) {
    this.shop = shop;
    this.orders = shop.createCollection("orders");
  }

  @PostMapping("/orders")
  Document add(@RequestBody Document order) {
    return order.with("_id", orders.insertOne(order).insertedId());
  }

  @GetMapping("/totals")
  List<Document> totals() {
    return orders.aggregate(Stage.group("item", Accumulator.sum("count", "count"))).toList();
  }

  /** Returns a link with which one device can join as a writer. Protect this route with a login. */
  @PostMapping("/invites")
  String invite() {
    return shop.members().invite(InviteTerms.of(Role.WRITE)).link();
  }

  @ExceptionHandler({InvalidDocumentException.class, DuplicateIdException.class})
  ProblemDetail reject(RuntimeException e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, e.getMessage());
  }
}
