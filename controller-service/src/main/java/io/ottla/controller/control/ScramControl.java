package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveScramCredential;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.ScramCredentialRecord;
import io.ottla.common.metadata.MetadataRecord.ScramSeed;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramImage;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.ScramRemoval;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Generates the records for the SCRAM credentials that a security change creates, removes or makes obsolete. */
final class ScramControl {
  private static final int SEED_LONGS = 4;

  /** The image after the request's other records. */
  private final SecurityImage pending;
  private final List<MetadataRecord> records = new ArrayList<>();
  private ScramImage scram;

  private ScramControl(SecurityImage pending) {
    this.pending = pending;
    this.scram = pending.scram();
  }

  /** Returns the records that follow {@code earlier}, which are the records for the other parts of the request. */
  static List<MetadataRecord> alter(MetadataImage image, List<MetadataRecord> earlier, AlterSecurityRequest request,
      RandomSource random) {
    if (request.users().isEmpty() && request.newScramCredentials().isEmpty()
        && request.removedScramCredentials().isEmpty()) {
      return List.of();
    }
    ScramControl control =
        new ScramControl(MetadataDelta.apply(image, image.index() + 1, image.term(), earlier).security());
    for (UserChange change : request.users()) {
      String verifier = change.verifier();
      if (image.security().user(change.name()).filter(old -> verifier != null && !old.verifier().equals(verifier))
          .isPresent()) {
        // These credentials are derived from an old password. The request may replace them below.
        control.scram.ofUser(change.name()).forEach(control::remove);
      }
    }
    Set<String> reduced = control.removeAll(request.removedScramCredentials());
    request.newScramCredentials().forEach(credential -> control.put(credential, random));
    control.deleteIfLeftWithoutCredentials(reduced);
    return control.records;
  }

  /** Returns the users who have lost a credential. */
  private Set<String> removeAll(List<ScramRemoval> removals) {
    Set<String> users = new TreeSet<>();
    for (ScramRemoval removal : removals) {
      ScramCredential known = scram.credentials().get(removal.id());
      if (known != null) {
        remove(known);
        users.add(known.user());
      }
    }
    return users;
  }

  private void remove(ScramCredential credential) {
    scram = scram.without(List.of(credential));
    records.add(new RemoveScramCredential(credential.user(), credential.mechanism()));
  }

  private void put(ScramCredential credential, RandomSource random) {
    SecurityRules.requireNone(credential.problem());
    if (!pending.hasOwnerOf(credential)) {
      throw new OttlaException(ErrorCode.UNKNOWN_USER,
          "Cannot store the credential " + credential.id() + ": the user or API key does not exist.");
    }
    if (credential.equals(scram.credentials().get(credential.id()))) {
      return;
    }
    if (scram.seed().isEmpty()) {
      scram = new ScramImage(newSeed(random), scram.credentials());
      records.add(new ScramSeed(scram.seed()));
    }
    scram = scram.with(credential);
    records.add(new ScramCredentialRecord(credential));
  }

  static String newSeed(RandomSource random) {
    StringBuilder seed = new StringBuilder();
    for (int part = 0; part < SEED_LONGS; part++) {
      seed.append(HexFormat.of().toHexDigits(random.nextLong()));
    }
    return seed.toString();
  }

  /** A disabled user is kept, because that user also blocks tokens and certificates with the same name. */
  private void deleteIfLeftWithoutCredentials(Set<String> users) {
    if (users.isEmpty()) {
      return;
    }
    Set<String> keyOwners = pending.keys().values().stream().map(ApiKey::user).collect(Collectors.toSet());
    for (String name : users) {
      if (pending.user(name).filter(user -> user.enabled() && !user.hasPassword()).isPresent()
          && scram.ofUser(name).isEmpty() && !keyOwners.contains(name)) {
        records.add(new RemoveUser(name));
      }
    }
  }
}
