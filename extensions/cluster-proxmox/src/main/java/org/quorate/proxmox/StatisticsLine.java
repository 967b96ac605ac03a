package org.quorate.proxmox;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The fields that Proxmox VE publishes about a node or a guest. One that is missing, {@code U} or invalid is unknown. */
record StatisticsLine(List<String> fields) {
    NodeInfo.Statistics ofNode() {
        return new NodeInfo.Statistics(uptime(), count(4), number(5), bytes(7), bytes(8));
    }

    Guest.Statistics ofGuest() {
        return new Guest.Statistics(uptime(), text(1), text(2), count(5), number(6), bytes(7), bytes(8));
    }

    private Optional<String> text(int index) {
        return fields.stream().skip(index).findFirst().filter(each -> !each.isEmpty() && !each.equals("U"));
    }

    private OptionalDouble number(int index) {
        try {
            return text(index).stream()
                    .mapToDouble(Double::parseDouble)
                    .filter(each -> each >= 0 && Double.isFinite(each))
                    .findFirst();
        } catch (NumberFormatException invalid) {
            return OptionalDouble.empty();
        }
    }

    private OptionalLong bytes(int index) {
        return number(index).stream().mapToLong(Math::round).findFirst();
    }

    private OptionalInt count(int index) {
        return number(index).stream().mapToInt(each -> (int) Math.ceil(each)).findFirst();
    }

    private Optional<Duration> uptime() {
        return bytes(0).stream().mapToObj(Duration::ofSeconds).findFirst();
    }
}
