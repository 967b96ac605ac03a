package org.quorate.qa.interop;

import java.io.IOException;
import org.quorate.interop.CorosyncCluster;

/**
 * The delay and loss that a chaos test has all the time, in addition to its own faults. By default there is none.
 *
 * @param roundTripMillis {@code -Dnetwork.rtt}
 * @param lossPercent {@code -Dnetwork.loss}, in each direction
 */
record ChaosNetwork(double roundTripMillis, double lossPercent) {
    ChaosNetwork {
        if (!(roundTripMillis >= 0)) throw new IllegalArgumentException("network.rtt is negative: " + roundTripMillis);
        if (!(lossPercent >= 0 && lossPercent <= 100))
            throw new IllegalArgumentException("network.loss is not from 0 to 100: " + lossPercent);
    }

    static ChaosNetwork ofProperties() {
        return new ChaosNetwork(
                Double.parseDouble(System.getProperty("network.rtt", "0")),
                Double.parseDouble(System.getProperty("network.loss", "0")));
    }

    /** Call it before anything runs on the hosts. */
    void install(CorosyncCluster cluster) throws IOException {
        if (roundTripMillis == 0 && lossPercent == 0) return;
        Relay relay = new Relay(cluster);
        relay.set(roundTripMillis, lossPercent);
        System.out.println("measured round trip: " + relay.pingMillis() + " ms");
    }

    /** Returns the properties that repeat it. */
    @Override
    public String toString() {
        return "-Dnetwork.rtt=" + roundTripMillis + " -Dnetwork.loss=" + lossPercent;
    }
}
