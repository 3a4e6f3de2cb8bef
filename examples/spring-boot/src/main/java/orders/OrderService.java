package orders;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Starts an HTTP service that syncs its orders with other devices. */
@SpringBootApplication
public class OrderService {
  public static void main(String[] args) {
    SpringApplication.run(OrderService.class, args);
  }

  @Bean
  Pleach pleach(@Value("${orders.folder}") String data, @Value("${orders.listen}") String listen) {
    return Pleach.open(Path.of(data), options -> options.listen(listen));
  }

  @Bean
  Database shop(Pleach pleach) {
    return pleach.privateDatabase("shop");
  }
}
