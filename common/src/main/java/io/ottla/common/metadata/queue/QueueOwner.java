package io.ottla.common.metadata.queue;

import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client that last set the settings of a queue, and on whose behalf brokers post its records and copy its dead
 * letters. No credential is stored, so the expiry of a token or a certificate does not affect it. The components are
 * stored in the metadata log.
 *
 * @param groups the groups in the client's token at the time of the request, sorted
 * @param host the client's address at the time of the request, for ACLs that name a host
 */
public record QueueOwner(String principal, List<String> groups, String host, Account account) {
  private static final String USER_PREFIX = "User:";

  /** The owner's relation to the cluster's users. */
  public enum Account {
    /** No user had the owner's name, as is usual for tokens and certificates. */
    EXTERNAL,
    USER,
    /** The user was deleted. A later user with the same name does not inherit the queue. */
    DELETED
  }

  public QueueOwner {
    groups = groups.stream().sorted().toList();
  }

  public static QueueOwner of(Caller client, SecurityImage security) {
    return new QueueOwner(client.principal(), List.copyOf(client.groups()), client.host(),
        security.user(userName(client.principal())).isPresent() ? Account.USER : Account.EXTERNAL);
  }

  private static String userName(String principal) {
    return principal.substring(USER_PREFIX.length());
  }

  public String userName() {
    return userName(principal);
  }

  public Caller caller() {
    return new Caller(principal, Set.copyOf(groups), host);
  }

  public QueueOwner deleted() {
    return new QueueOwner(principal, groups, host, Account.DELETED);
  }

  /** Returns the form in which a group's settings store an owner: URL-encoded fields, separated by spaces. */
  public String text() {
    return Stream.concat(Stream.of(account.name(), principal, host), groups.stream())
        .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8)).collect(Collectors.joining(" "));
  }

  /** The inverse of {@link #text}. */
  public static QueueOwner parse(String text) {
    List<String> fields =
        Stream.of(text.split(" ", -1)).map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8)).toList();
    return new QueueOwner(fields.get(1), fields.subList(3, fields.size()), fields.get(2),
        Account.valueOf(fields.getFirst()));
  }

  /** Returns whether the owner is the existing user with this name. */
  public boolean ownsAs(String user) {
    return account == Account.USER && userName().equals(user);
  }

  /** Returns the length of the texts, of which every node holds a copy for each queue. */
  public int characters() {
    return principal.length() + host.length() + groups.stream().mapToInt(String::length).sum();
  }
}
