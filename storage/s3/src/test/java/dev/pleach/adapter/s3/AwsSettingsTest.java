package dev.pleach.adapter.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.StorageException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@link AwsSettings} reads the environment and the AWS profile files. */
class AwsSettingsTest {
  private static final String CREDENTIALS =
      """
      # made by hand
      [default]
      aws_access_key_id = id
      aws_secret_access_key=a/b+c=   ; mine

      [work]
      aws_access_key_id = work
      aws_secret_access_key = secret
      aws_session_token = token
      """;
  private static final String CONFIG =
      """
      [default]
      region = eu-west-1
      s3 =
        region = nested
      [profile work]
      region = eu-central-1
      endpoint_url = http://127.0.0.1:9000/
      [profile login]
      sso_session = x
      """;

  @TempDir Path home;

  private AwsSettings settings(Map<String, String> environment) {
    return new AwsSettings(environment, home);
  }

  private void write(Charset charset, String byteOrderMark, String lineEnding) throws IOException {
    Files.createDirectories(home.resolve(".aws"));
    Files.writeString(
        home.resolve(".aws/credentials"),
        byteOrderMark + CREDENTIALS.replace("\n", lineEnding),
        charset);
    Files.writeString(
        home.resolve(".aws/config"), byteOrderMark + CONFIG.replace("\n", lineEnding), charset);
  }

  @Test
  void profiles_notUtf8_throwWithTheRemedy() throws IOException {
    write(StandardCharsets.UTF_16LE, "\ufeff", "\r\n");
    assertThatThrownBy(() -> settings(Map.of()).credentials())
        .hasMessageContaining("save the file as UTF-8");
  }

  @Test
  void profiles_byteOrderMarkAndAnyLineEnding_areRead() throws IOException {
    write(StandardCharsets.UTF_8, "\ufeff", "\r\n");
    assertThat(settings(Map.of()).credentials())
        .isEqualTo(new AwsSettings.Credentials("id", "a/b+c=", Optional.empty()));
    assertThat(settings(Map.of()).region()).isEqualTo("eu-west-1");
    assertThat(settings(Map.of()).endpoint()).isEmpty();
    write(StandardCharsets.UTF_8, "", "\n");
    AwsSettings work = settings(Map.of("AWS_PROFILE", "work"));
    assertThat(work.credentials())
        .isEqualTo(new AwsSettings.Credentials("work", "secret", Optional.of("token")));
    assertThat(work.region()).isEqualTo("eu-central-1");
    assertThat(work.endpoint()).contains(URI.create("http://127.0.0.1:9000"));
  }

  @Test
  void environment_overridesProfile() throws IOException {
    write(StandardCharsets.UTF_8, "", "\n");
    AwsSettings settings =
        settings(
            Map.of(
                "AWS_ACCESS_KEY_ID", "own",
                "AWS_SECRET_ACCESS_KEY", "secret ",
                "AWS_REGION", "garage",
                "AWS_ENDPOINT_URL", "https://s3.example"));
    assertThat(settings.credentials())
        .isEqualTo(new AwsSettings.Credentials("own", "secret", Optional.empty()));
    assertThat(settings.region()).isEqualTo("garage");
    assertThat(settings.endpoint()).contains(URI.create("https://s3.example"));
  }

  @Test
  void credentials_missing_throwsWithRemedy() throws IOException {
    assertThatThrownBy(settings(Map.of())::credentials)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("AWS_ACCESS_KEY_ID")
        .hasMessageEndingWith("'aws configure'");
    assertThatThrownBy(settings(Map.of("AWS_ACCESS_KEY_ID", "id"))::credentials)
        .hasMessageContaining("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set");
    write(StandardCharsets.UTF_8, "", "\n");
    assertThatThrownBy(settings(Map.of("AWS_PROFILE", "login"))::credentials)
        .hasMessageContaining("export-credentials --format env --profile login");
  }

  @Test
  void credentials_toString_omitsTheSecrets() {
    assertThat(new AwsSettings.Credentials("id-1", "hidden-1", Optional.of("hidden-2")).toString())
        .contains("id-1")
        .doesNotContain("hidden");
  }
}
