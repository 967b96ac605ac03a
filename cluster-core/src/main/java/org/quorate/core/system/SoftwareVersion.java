package org.quorate.core.system;

/** The version of this software, shown to users. */
public final class SoftwareVersion {
    /** The version in {@code pom.xml}. A constant, because a manifest does not survive in an application's own jar. */
    public static final String TEXT = "0.1.0-SNAPSHOT";

    private SoftwareVersion() {}
}
