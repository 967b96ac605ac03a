package org.quorate.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.quorate.LockOptions;
import org.quorate.testing.TestCluster;

/** A node does not depend on what the application has set for the whole JVM. */
@Isolated
@Timeout(30)
class JvmSettingsTest {
    @Test
    void theStoreWorksInALocaleWithOtherDigits(@TempDir Path directory) throws Exception {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("fa-IR"));
        try (TestCluster cluster = TestCluster.start(1, (number, builder) -> builder.dataDir(directory));
                var lease = cluster.node(1)
                        .locks()
                        .acquire("a", LockOptions.DEFAULT)
                        .get()) {
            assertThat(lease.isValid()).isTrue();
        } finally {
            Locale.setDefault(before);
        }
    }
}
