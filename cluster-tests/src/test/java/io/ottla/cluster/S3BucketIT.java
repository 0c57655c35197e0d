package io.ottla.cluster;

import io.ottla.cluster.kit.SeaweedFs;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("recovery")
class S3BucketIT extends S3ServerContract {
  S3BucketIT() {
    super(SeaweedFs.shared());
  }

  @BeforeAll
  static void requireServer() {
    SeaweedFs.shared();
  }
}
