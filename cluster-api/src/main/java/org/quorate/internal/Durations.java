package org.quorate.internal;

import java.math.BigDecimal;
import java.time.Duration;

/** Writes times for people. */
public final class Durations {
    private Durations() {}

    /** Returns {@code time} exactly, with a unit: {@code -1 ms}, {@code 1.5 s}, {@code 10 min}, {@code 24 h}. */
    public static String text(Duration time) {
        long whole = time.getSeconds();
        if (time.getNano() == 0 && whole != 0 && whole % 60 == 0)
            return whole % 3600 == 0 ? whole / 3600 + " h" : whole / 60 + " min";
        BigDecimal seconds = BigDecimal.valueOf(whole).add(BigDecimal.valueOf(time.getNano(), 9));
        boolean isShort = seconds.abs().compareTo(BigDecimal.ONE) < 0;
        return (isShort ? seconds.movePointRight(3) : seconds)
                        .stripTrailingZeros()
                        .toPlainString()
                + (isShort ? " ms" : " s");
    }
}
