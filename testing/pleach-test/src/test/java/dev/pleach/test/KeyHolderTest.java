package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.RemovalReason;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an encrypted copy saves work only if the key survives the loss of the phone too. */
class KeyHolderTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String STORAGE = "folder:/drive";
  private static final HostTerms TERMS =
      new HostTerms(
          (_, token) -> CompletableFuture.completedFuture(Optional.of(token)), 100_000, 5);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(TERMS));
  private final TestDevice phone = network.device("phone");

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private Database createDiary(DatabaseOptions options, boolean isHosted) {
    Database diary = phone.pleach().privateDatabase("diary", options);
    diary.createCollection("days").insertOne(Document.of("_id", "monday"));
    if (isHosted) {
      diary.hostAt(host.address().text(), "ann");
    } else {
      phone.pleach().syncThrough(STORAGE);
    }
    network.settle();
    return diary;
  }

  /** Only a database of an earlier release gets a second owner device without a recovery link. */
  private Database createEarlierDiary() {
    EarlierDatabases.create(network, phone, "", false).setName("diary");
    return createHostedDiary();
  }

  private Database createHostedDiary() {
    return createDiary(DatabaseOptions.defaults(), true);
  }

  private Database diary() {
    return phone.pleach().findDatabase("diary").orElseThrow();
  }

  private Database addDevice(String link) {
    Database joined = network.device("laptop").pleach().join(link);
    network.settle();
    return joined;
  }

  private String invite(Role role) {
    return diary().members().invite(InviteTerms.of(role).withName("bob")).link();
  }

  private void assertLacksKeyHolder() {
    network.settle();
    SyncState state = diary().syncState();
    assertThat(state.isSaved()).isFalse();
    assertThat(state.unsentDocuments()).isZero();
    assertThat(state.isInFolder()).isFalse();
    assertThat(state.reason()).contains(SyncReason.NO_RECOVERY);
  }

  private void assertSaved() {
    network.settle();
    assertThat(diary().syncState().isSaved()).isTrue();
    assertThat(diary().syncState().reason()).isEmpty();
    assertThat(diary().sync(TIMEOUT).isDelivered()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncState_onlyThePhoneHasTheKey_isNotSavedOnlineOrOffline(boolean isHosted) {
    Database diary = createDiary(DatabaseOptions.defaults(), isHosted);

    assertLacksKeyHolder();
    assertThat(diary.sync(TIMEOUT).isComplete()).isTrue();
    assertThat(diary.sync(TIMEOUT).isDelivered()).isFalse();
    phone.pleach().setOnline(false);
    assertLacksKeyHolder();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void syncState_recoveryLink_isSaved(boolean isHosted) {
    createDiary(DatabaseOptions.defaults().withRecoveryLink(_ -> {}), isHosted);

    assertSaved();
  }

  @Test
  void syncState_addedRecoveryLink_isSaved() {
    createHostedDiary().members().addRecoveryLink(_ -> {});

    assertSaved();
  }

  @Test
  void syncState_openInvites_areNoKeyHolders() {
    createEarlierDiary().members().inviteOwnDevice(Optional.empty());
    invite(Role.ADMIN);

    assertLacksKeyHolder();
  }

  @Test
  void syncState_secondRelay_isNoKeyHolder() {
    createHostedDiary();
    addDevice(invite(Role.RELAY));

    assertLacksKeyHolder();
  }

  @Test
  void syncState_readerOfOneCollection_isNoKeyHolder() {
    Database diary = createDiary(DatabaseOptions.defaults().withKeyPerCollection(true), true);
    diary.createCollection("plans");
    addDevice(
        diary.members().invite(InviteTerms.of(Role.READ).withCollections(List.of("plans"))).link());

    assertLacksKeyHolder();
  }

  @Test
  void syncState_otherReader_isSavedUntilTheReaderIsRemoved() {
    createHostedDiary();
    addDevice(invite(Role.READ));
    assertSaved();

    diary().members().revoke("bob");

    assertLacksKeyHolder();
  }

  @Test
  void syncState_otherDevice_isSavedUntilTheDeviceSignsOut() {
    Database laptop =
        addDevice(createEarlierDiary().members().inviteOwnDevice(Optional.empty()).link());
    assertSaved();

    laptop.members().signOut();

    assertLacksKeyHolder();
  }

  @Test
  void backup_finished_savesLaterWorkToo() throws IOException {
    List<SyncState> shown = new ArrayList<>();
    createHostedDiary().watchSyncState(shown::add);
    ByteArrayOutputStream archive = new ByteArrayOutputStream();

    phone.pleach().backup(archive, BackupOptions.defaults());
    diary().collection("days").insertOne(Document.of("_id", "tuesday"));

    assertSaved();
    assertThat(shown.getLast().isSaved()).isTrue();
    String address = diary().invite().link();
    phone.crash();
    TestDevice replacement = network.device("replacement");
    replacement.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    Database restored = replacement.pleach().join(address);
    network.settle();
    assertThat(restored.collection("days").countDocuments()).isEqualTo(2);
  }

  @Test
  void backup_failed_isNoKeyHolderEvenAfterARestart() throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    Database diary = createHostedDiary();

    assertThatThrownBy(() -> diary.backup(closed)).isInstanceOf(IOException.class);

    assertLacksKeyHolder();
    phone.restart();
    assertLacksKeyHolder();
    diary().backup(new ByteArrayOutputStream());
    assertSaved();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictCollection_onlyThePhoneHasTheKey_waitsForABackup(boolean isHosted) throws IOException {
    Database diary = createDiary(DatabaseOptions.defaults(), isHosted);

    assertThat(diary.evictCollection("days", UnsentChanges.KEEP)).isFalse();
    network.pass(Duration.ofHours(1));
    assertRemovalLacksKeyHolder();

    diary.backup(new ByteArrayOutputStream());
    network.pass(Duration.ofMinutes(10));
    assertThat(phone.pleach().pendingRemovals()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_onlyThePhoneHasTheKey_deletesNothing(boolean isHosted) {
    Database diary = createDiary(DatabaseOptions.defaults(), isHosted);

    assertThat(phone.pleach().deleteDatabase(diary.id(), UnsentChanges.KEEP)).isFalse();
    network.pass(Duration.ofHours(1));
    assertRemovalLacksKeyHolder();

    host.stop();
    phone.restart();
    assertThat(phone.pleach().join(diary.address()).collection("days").findById("monday"))
        .isPresent();
  }

  @Test
  void deleteDatabase_invitedDeviceJoinsLater_deletesTheDatabase() {
    Database diary = createHostedDiary();
    String link = invite(Role.WRITE);
    assertThat(phone.pleach().deleteDatabase(diary.id(), UnsentChanges.KEEP)).isFalse();
    network.settle();
    assertRemovalLacksKeyHolder();

    Database laptop = addDevice(link);

    assertThat(phone.pleach().pendingRemovals()).isEmpty();
    assertThat(laptop.collection("days").findById("monday")).isPresent();
  }

  private void assertRemovalLacksKeyHolder() {
    assertThat(phone.pleach().pendingRemovals())
        .extracting(PendingRemoval::reason)
        .containsExactly(RemovalReason.NO_RECOVERY);
  }
}
