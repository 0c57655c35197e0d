package io.ottla.broker.registry;

import static io.ottla.broker.registry.RegistryFixture.SUBJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lookups and registrations of a schema that differs from the stored one only in its form. */
class SchemaLookupTest {
  private static final String CURRENCY = "{'type':'enum','name':'iso.Currency','symbols':['EUR']}";
  private static final String DECIMAL = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";
  private static final String REORDERED = "{'scale':2,'precision':9,'logicalType':'decimal','type':'bytes'}";
  private static final String OWNER = "{\"properties\":{\"owner\":\"billing\"}}";

  private final RegistryFixture registry = new RegistryFixture();

  private static Submission avro(String text, SchemaReference... references) {
    return Submission.of(SchemaType.AVRO, text.replace('\'', '"'), references);
  }

  private static Submission withMetadata(String text, String metadata) {
    return new Submission(new SchemaContent(SchemaType.AVRO, avro(text).content().text(), List.of(), metadata), null,
        null, null, null, false);
  }

  private static String money(String currency) {
    return "{'type':'record','name':'shop.Money','fields':[{'name':'currency','type':" + currency + "}]}";
  }

  private static String order(String money) {
    return "{'type':'record','name':'shop.Order','fields':[{'name':'net','type':" + money
        + "},{'name':'tax','type':'Money'}]}";
  }

  private Submission orderWithReferences() {
    registry.client.register("currency", avro(CURRENCY));
    registry.client.register("money",
        avro(money("'iso.Currency'"), new SchemaReference("iso.Currency", "currency", 1)));
    return avro(order("'Money'"), new SchemaReference("shop.Money", "money", 1));
  }

  @Test
  void aGeneratedClassFindsTheVersionWithReferences() {
    StoredSchema stored = registry.register(orderWithReferences());

    assertThat(registry.lookUp(avro(order(money(CURRENCY))))).isEqualTo(stored.id());
    assertThat(registry.register(avro(order(money(CURRENCY))))).isEqualTo(stored);
    assertThat(registry.lookUp(avro(order(money(CURRENCY.replace("EUR", "USD")))))).isZero();
  }

  @Test
  void aRegistrationNeverDropsItsReferences() {
    StoredSchema inline = registry.register(avro(order(money(CURRENCY))));
    Submission referring = orderWithReferences();

    assertThat(registry.lookUp(referring)).isEqualTo(inline.id());
    assertThat(registry.register(referring).references()).hasSize(1);
  }

  @Test
  void aSerializerNeedsNeitherTheMetadataNorTheOrderOfProperties() {
    StoredSchema stored = registry.register(withMetadata(DECIMAL, OWNER));

    for (String text : List.of(DECIMAL, REORDERED)) {
      assertThat(registry.lookUp(avro(text))).isEqualTo(stored.id());
      assertThat(registry.register(avro(text))).isEqualTo(stored);
    }
    assertThat(registry.lookUp(withMetadata(DECIMAL, OWNER.replace("billing", "sales")))).isZero();
  }

  @Test
  void aNewVersionInheritsTheMetadataUnlessItHasItsOwn() {
    registry.register(withMetadata("'int'", OWNER));
    String other = OWNER.replace("billing", "sales");

    assertThat(registry.register(avro("'long'")).metadata()).isEqualTo(OWNER);
    assertThat(registry.register(withMetadata("'double'", other)).metadata()).isEqualTo(other);
  }

  @Test
  void clientsKeepTheirIdsAmongEquivalentVersions() {
    for (String text : List.of(DECIMAL, REORDERED)) {
      registry.cluster.registerElsewhere(SUBJECT, " " + avro(text).content().text());
    }
    assertThat(registry.register(withMetadata(DECIMAL, OWNER)).id()).isEqualTo(3);

    assertThat(registry.lookUp(avro(DECIMAL))).isEqualTo(1);
    assertThat(registry.lookUp(avro(REORDERED))).isEqualTo(2);
  }

  @Test
  void aSubjectThatHasOnlyAConfigHasNoLatestVersion() {
    registry.admin.mergeConfig(SUBJECT, new RegistryConfig(CompatibilityLevel.FULL, null, null));

    assertThat(registry.client.check(SUBJECT, SubjectQueries.LATEST, avro("'int'"))).isEmpty();
    assertThatThrownBy(() -> registry.client.resolve(SUBJECT, SubjectQueries.LATEST))
        .hasMessage(RegistryErrors.noSubject(SUBJECT).getMessage());
  }
}
