/** The cluster manager. Applications use it through {@code org.quorate}. */
module org.quorate.core {
    requires transitive org.quorate.api;
    requires static jdk.jfr;
    requires static org.jspecify;
    requires org.slf4j;
    requires com.fasterxml.jackson.core;
    requires org.bouncycastle.provider;
    requires org.xerial.sqlitejdbc;

    provides org.quorate.internal.Implementation with
            org.quorate.core.node.CoreImplementation;
}
