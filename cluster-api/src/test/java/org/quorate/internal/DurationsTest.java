package org.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Times in messages have a unit and lose no digit. */
class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 ms",
        "PT-0.001S, -1 ms",
        "PT0.000000001S, 0.000001 ms",
        "PT1.5S, 1.5 s",
        "PT100S, 100 s",
        "PT10M, 10 min",
        "P-2D, -48 h",
        "PT9223372036854775807S, 9223372036854775807 s"
    })
    void writes(Duration time, String text) {
        assertThat(Durations.text(time)).isEqualTo(text);
    }
}
