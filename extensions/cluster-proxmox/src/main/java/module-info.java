/** A JVM as a member of a Proxmox VE cluster. */
module org.quorate.proxmox {
    requires transitive org.quorate.api;
    requires static org.jspecify;
    requires com.fasterxml.jackson.core;
    requires java.net.http;
    requires org.slf4j;

    exports org.quorate.proxmox;
}
