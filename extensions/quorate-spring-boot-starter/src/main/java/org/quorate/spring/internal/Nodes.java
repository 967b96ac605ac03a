package org.quorate.spring.internal;

import java.util.Objects;
import org.quorate.ClusterManager;
import org.springframework.core.SpringProperties;

/** Recognises the contexts that have no real node. */
public final class Nodes {
    private Nodes() {}

    /** Returns whether a test has replaced the node by a mock without stubs. */
    public static boolean isMock(ClusterManager node) {
        return Objects.isNull(node.self());
    }

    /** Returns whether the JVM ends after the refresh, as when an image builder records a class archive. */
    public static boolean isTrainingRun() {
        return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    }
}
