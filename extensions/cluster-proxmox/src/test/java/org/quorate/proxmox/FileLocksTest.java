package org.quorate.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileLocksTest {
    @ParameterizedTest
    @CsvSource({
        "storage.cfg, file-storage_cfg",
        "my/notes.txt, file-my_notes_txt",
        "ha/resources.cfg, domain-ha",
        "ha/crm_commands, domain-ha",
        "firewall/cluster.fw, firewall-cluster",
        "firewall/100.fw, firewall-vm-100",
        "nodes/hp1/host.fw, firewall-host-hp1",
        "sdn/firewall/lan.fw, firewall-vnet-lan",
        "sdn/zones.cfg, domain-sdn",
        "sdn/.running-config, domain-sdn",
        "sdn/pve-ipam-state.json, file-sdn_pve-ipam-state_json",
        "authkey.pub, authkey"
    })
    void aFileHasTheLockOfProxmoxsTools(String path, String lock) {
        assertThat(FileLocks.of(path)).contains(lock);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodes/hp1/config", "nodes/hp1/lxc/100.conf"})
    void aFileThatIsLockedOnOneNodeHasNone(String path) {
        assertThat(FileLocks.of(path)).isEmpty();
    }
}
