package dev.pleach.node.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests invites in the format of earlier versions. */
@SuppressWarnings("deprecation")
class InviteTest {
  private static final Invite INVITE =
      new Invite(
          DatabaseId.of(new byte[32]).address(),
          "the topic & more",
          List.of("wss://one.example:7000", "ws://127.0.0.1:1"),
          List.of("/ip4/127.0.0.1/tcp/4001/p2p/12D3KooW"));

  @Test
  void parse_roundTripsLinkAndRejectsInvalidLinks() {
    assertThat(Invite.parse(INVITE.link())).isEqualTo(INVITE);
    for (String bad :
        List.of("", "http://x", "pleach://join?topic=x", "pleach://join?database=a&database=b")) {
      assertThatThrownBy(() -> Invite.parse(bad)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
