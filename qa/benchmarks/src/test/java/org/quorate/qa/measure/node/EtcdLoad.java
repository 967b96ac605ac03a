package org.quorate.qa.measure.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Clients of the member of etcd on the same host. Each has one connection, and one lease for all its locks. */
final class EtcdLoad extends LoadNode {
    private final Map<String, EtcdClient> clients = new HashMap<>();
    private final Map<String, Long> leases = new HashMap<>();
    /** The connections of {@link #put} that have no call. */
    private final Deque<EtcdClient> idle = new ConcurrentLinkedDeque<>();

    @Override
    boolean put(String key, byte[] content) {
        EtcdClient etcd = idle.poll();
        try {
            if (etcd == null) etcd = new EtcdClient(ETCD_PORT);
            etcd.put(key, content);
            idle.push(etcd);
            return true;
        } catch (IOException failed) {
            if (etcd != null) discard(etcd);
            return false;
        }
    }

    private static void discard(EtcdClient etcd) {
        try {
            etcd.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    Role role() {
        return EtcdClient.role(ETCD_PORT);
    }

    @Override
    Call call(Operation operation, String client) throws IOException {
        if (!clients.containsKey(client)) clients.put(client, new EtcdClient(ETCD_PORT));
        EtcdClient etcd = clients.get(client);
        return switch (operation) {
            case WRITE -> () -> etcd.put(client, value);
            case READ -> () -> etcd.get(client);
            case LOCK -> {
                if (!leases.containsKey(client)) leases.put(client, etcd.grantLease());
                long lease = leases.get(client);
                yield () -> etcd.lock("lock-" + client, lease).close();
            }
            case SEND -> throw new UnsupportedOperationException(operation.name());
        };
    }
}
