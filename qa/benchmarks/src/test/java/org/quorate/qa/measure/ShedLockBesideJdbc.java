package org.quorate.qa.measure;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.quorate.spring.shedlock.QuorateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Compares the provider for ShedLock, on three nodes with data directories, with ShedLock's JDBC provider on one
 * PostgreSQL server. In each round, one thread locks and unlocks on each side in turn, and then asks for a lock that is
 * held. The sides swap their order in each round. All data is in the temporary directory, which has to be on a disk.
 * Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure ShedLockBesideJdbc [ROUNDS [SECONDS]]
 * }</pre>
 */
public final class ShedLockBesideJdbc {
    private static final int WARM_UP_ROUNDS = 3;

    private final Results results = new Results();
    private final LockProvider quorate;
    private final LockProvider jdbc;
    private final Duration duration;

    private ShedLockBesideJdbc(LockProvider quorate, LockProvider jdbc, Duration duration) {
        this.quorate = quorate;
        this.jdbc = jdbc;
        this.duration = duration;
    }

    /** Without arguments: five rounds, three seconds for each measurement. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        Duration duration = Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 3);
        Path nodes = Files.createTempDirectory("shedlock-nodes-");
        Path database = Files.createTempDirectory("shedlock-postgres-");
        try (PostgresServer postgres = new PostgresServer(database);
                QuorateStore store = new QuorateStore(nodes)) {
            new ShedLockBesideJdbc(new QuorateLockProvider(store.node(0)), jdbcProvider(postgres), duration)
                    .run(rounds, nodes);
        } finally {
            Disk.delete(nodes);
            Disk.delete(database);
        }
        System.exit(0);
    }

    private static LockProvider jdbcProvider(PostgresServer postgres) {
        JdbcTemplate sql = new JdbcTemplate(postgres.pool());
        sql.execute("create table shedlock (name varchar(64) primary key, lock_until timestamp not null,"
                + " locked_at timestamp not null, locked_by varchar(255) not null)");
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(sql)
                .usingDbTime()
                .build());
    }

    private void run(int rounds, Path directory) throws Exception {
        if (quorate.lock(configuration("held")).isEmpty()
                || jdbc.lock(configuration("held")).isEmpty())
            throw new IllegalStateException("a free lock was refused");
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            if (round == 0) results.clear();
            results.report("disk", Map.of("fdatasyncMillis", Disk.syncMillis(directory)));
            compare(
                    "lock and unlock",
                    round,
                    side -> side.lock(configuration("job")).orElseThrow().unlock());
            compare("lock is held", round, side -> {
                if (side.lock(configuration("held")).isPresent())
                    throw new IllegalStateException("a lock was granted twice");
            });
        }
        results.summary();
    }

    private static LockConfiguration configuration(String name) {
        return new LockConfiguration(ClockProvider.now(), name, Duration.ofDays(1), Duration.ZERO);
    }

    private void compare(String what, int round, Consumer<LockProvider> operation) {
        boolean isQuorateFirst = round % 2 == 0;
        StoreLoad first = repeat(isQuorateFirst ? quorate : jdbc, operation);
        StoreLoad second = repeat(isQuorateFirst ? jdbc : quorate, operation);
        StoreLoad ours = isQuorateFirst ? first : second;
        StoreLoad theirs = isQuorateFirst ? second : first;
        results.report("quorate, " + what, ours.figures());
        results.report("jdbc, " + what, theirs.figures());
        results.report("quorate / jdbc, " + what, Map.of("p50Ratio", ours.millis(50) / theirs.millis(50)));
    }

    private StoreLoad repeat(LockProvider side, Consumer<LockProvider> operation) {
        LongStream.Builder nanos = LongStream.builder();
        long end = System.nanoTime() + duration.toNanos();
        for (long before = System.nanoTime(); before < end; before = System.nanoTime()) {
            operation.accept(side);
            nanos.add(System.nanoTime() - before);
        }
        return new StoreLoad(nanos.build().sorted().toArray(), duration);
    }
}
