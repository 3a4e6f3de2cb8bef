package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.text.Failures;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the HTTP routes either apply or reject a field that limits access. */
@Tag("long")
class RestrictionTest {
  private static Pleach pleach;
  private static AdminApi api;

  @BeforeAll
  static void open() throws IOException {
    pleach =
        Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
    api = new AdminApi(() -> pleach);
    call("create", "'databaseName':'club'");
    pleach.privateDatabase("club").createCollection("notes");
    pleach.privateDatabase("club").createCollection("plans");
    pleach.publicDatabase("park");
  }

  @AfterAll
  static void close() {
    pleach.close();
  }

  @Test
  void inviteAndGrant_collections_limitTheRole() throws IOException {
    call("invite", "'database':'club','role':'write','name':'Bob','collections':['notes']");
    assertThat(bob().collections()).containsExactly("notes");

    call("grant", "'database':'club','role':'write','member':'Bob','collections':['plans']");
    assertThat(bob().collections()).containsExactly("plans");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "create | pirvate | 'pirvate':true",
        "create | is_private | 'is_private':true",
        "create | private | 'private':'yes'",
        "create | close | 'close':true",
        "create | recovery | 'private':true,'recovery':true",
        "create | recoverable | 'private':false,'recoverable':true",
        "create | closed | 'private':true,'closed':false",
        "invite-device | role | 'database':'club','member':'Bob','role':'read'",
        "create | public | 'public':false",
        "create | keysPerColection | 'private':true,'keysPerColection':true",
        "invite | colection | 'database':'club','role':'write','colection':['notes']",
        "invite | expiresIn | 'database':'club','role':'write','expiresIn':'1h'",
        "invite | readOnly | 'database':'club','role':'write','readOnly':true",
        "invite | role | 'database':'club','ownDevice':true,'role':'read'",
        "invite | collections | 'database':'club','ownDevice':true,'collections':['notes']",
        "grant | Collections | 'database':'club','member':'Bob','role':'write','Collections':['a']",
        "invite | name | 'database':'club','ownDevice':true,'name':'Bob'",
        "invite | collection | 'database':'club','role':'write','collection':'notes'",
        "share | role | 'database':'park','role':'read'",
        "share | expires | 'database':'park','expires':'1h'"
      })
  void request_ineffectiveRestriction_isRejected(String route, String field, String fields) {
    assertThatThrownBy(() -> call(route, fields))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContaining("'" + field + "'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "plain | | true",
        "named | ,'name':'Ann' | true",
        "asked | ,'private':false | false",
        "synonym | ,'closed':false | false"
      })
  void create_isPrivate_unlessPublicIsAskedFor(String name, String fields, boolean isPrivate)
      throws IOException {
    call("create", "'databaseName':'" + name + "'" + Objects.toString(fields, ""));

    assertThat(pleach.findDatabase(name).orElseThrow().isPrivate()).isEqualTo(isPrivate);
  }

  @Test
  void create_privateDatabase_hasARecoveryLinkUnlessDeclined() throws IOException {
    call("create", "'databaseName':'linked'");
    call("create", "'databaseName':'declined','recoverable':false");

    assertThat(pleach.findDatabase("linked").orElseThrow().members().isRecoverable()).isTrue();
    assertThat(pleach.findDatabase("declined").orElseThrow().members().isRecoverable()).isFalse();
  }

  @Test
  void addReplicator_databaseWithoutCollections_isRejected() {
    assertThatThrownBy(() -> send("p2p/replicator/add", "'address':'a','database':'club'"))
        .hasMessageContaining("syncs all databases");
  }

  private static Member bob() {
    return pleach.findDatabase("club").orElseThrow().members().list().stream()
        .filter(member -> member.name().equals("Bob"))
        .findAny()
        .orElseThrow();
  }

  private static void call(String route, String fields) throws IOException {
    send("database/" + route, fields);
  }

  /** Validates a request, calls its handler, and discards the response. */
  private static void send(String route, String fields) throws IOException {
    JsonNode request = new ObjectMapper().readTree("{" + fields.replace('\'', '"') + "}");
    Class<AdminServer.ResponseWriter> type = AdminServer.ResponseWriter.class;
    Object response =
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null);
    ApiDescription description = ApiDescription.INSTANCE;
    new RequestValidator(description).validate(description.route(route).orElseThrow(), request);
    api.handlers().get(route).handle(request, type.cast(response));
  }
}
