package dev.pleach.adapter.s3;

import dev.pleach.port.StorageException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the standard AWS settings, first from the environment and then from a profile in the files
 * under {@code ~/.aws}. Makes no network requests.
 */
final class AwsSettings {
  private final Map<String, String> environment;
  private final Path home;

  /** The credentials that sign requests. The token is present for temporary credentials. */
  record Credentials(String id, String secret, Optional<String> token) {
    /** Omits the secret and the token, so that neither can reach a log. */
    @Override
    public String toString() {
      return "Credentials[" + id + "]";
    }
  }

  AwsSettings(Map<String, String> environment, Path home) {
    this.environment = environment;
    this.home = home;
  }

  Credentials credentials() {
    Optional<String> id = variable("AWS_ACCESS_KEY_ID");
    Optional<String> secret = variable("AWS_SECRET_ACCESS_KEY");
    if (id.isPresent() && secret.isPresent()) {
      return new Credentials(id.get(), secret.get(), variable("AWS_SESSION_TOKEN"));
    }
    if (id.isPresent() || secret.isPresent()) {
      throw new StorageException("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set");
    }
    Map<String, String> profile = profile();
    if (profile.containsKey("aws_access_key_id") && profile.containsKey("aws_secret_access_key")) {
      return new Credentials(
          profile.getOrDefault("aws_access_key_id", ""),
          profile.getOrDefault("aws_secret_access_key", ""),
          Optional.ofNullable(profile.get("aws_session_token")));
    }
    throw new StorageException(
        "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or run"
            + " 'aws configure'"
            + (profile.isEmpty()
                ? ""
                : ("; profile '%s' has no credentials of its own, so use the output of 'aws"
                        + " configure export-credentials --format env --profile %s'")
                    .formatted(profileName(), profileName())));
  }

  String region() {
    return variable("AWS_REGION")
        .or(() -> variable("AWS_DEFAULT_REGION"))
        .or(() -> Optional.ofNullable(profile().get("region")))
        .orElse("us-east-1");
  }

  /** Returns the configured endpoint of a server other than Amazon's, or empty if there is none. */
  Optional<URI> endpoint() {
    return variable("AWS_ENDPOINT_URL_S3")
        .or(() -> variable("AWS_ENDPOINT_URL"))
        .or(() -> Optional.ofNullable(profile().get("endpoint_url")))
        .map(S3Address::endpoint);
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name))
        .map(String::strip)
        .filter(value -> !value.isEmpty());
  }

  private String profileName() {
    return variable("AWS_PROFILE").orElse("default");
  }

  /**
   * Returns the settings of the selected profile. Values in the credentials file override values in
   * the config file.
   */
  private Map<String, String> profile() {
    String name = profileName();
    Map<String, String> profile = new HashMap<>();
    Path config = variable("AWS_CONFIG_FILE").map(Path::of).orElse(home.resolve(".aws/config"));
    profile.putAll(section(config, name.equals("default") ? name : "profile " + name));
    Path credentials =
        variable("AWS_SHARED_CREDENTIALS_FILE")
            .map(Path::of)
            .orElse(home.resolve(".aws/credentials"));
    profile.putAll(section(credentials, name));
    return profile;
  }

  private static Map<String, String> section(Path file, String name) {
    Map<String, String> found = new HashMap<>();
    boolean isInSection = false;
    for (String line : readLines(file)) {
      String clean = line.replace("\ufeff", "").replaceAll("(^|\\s+)[#;].*", "").stripTrailing();
      int equals = clean.indexOf('=');
      if (clean.startsWith("[")) {
        isInSection = clean.replaceAll("[\\[\\]\\s]+", " ").strip().equals(name);
      } else if (isInSection && equals > 0 && !Character.isWhitespace(clean.charAt(0))) {
        found.put(clean.substring(0, equals).strip(), clean.substring(equals + 1).strip());
      }
    }
    return found;
  }

  private static List<String> readLines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (CharacterCodingException e) {
      throw new StorageException("'" + file + "' is not UTF-8; save the file as UTF-8", e);
    } catch (IOException e) {
      throw new StorageException("'" + file + "' cannot be read: " + e.getMessage(), e);
    }
  }
}
