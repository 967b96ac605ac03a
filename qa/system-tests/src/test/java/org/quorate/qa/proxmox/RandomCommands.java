package org.quorate.qa.proxmox;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Random commands for one {@link Client}. All clients use the same few names, so many commands collide or fail.
 *
 * <p>What damages or blocks pmxcfs itself is left out: making an empty file longer without data, renaming a directory onto
 * an entry that exists, renaming a file onto itself in the mount, and a directory with the name of a guest's file.
 */
final class RandomCommands {
    /** With a space, UTF-8 of two and four bytes, and bytes that are no UTF-8: stray, cut off, and of a surrogate. */
    private static final List<String> FILES =
            List.of("a", "b.cfg", "c%20d", "%C3%A4", "%F0%9F%8D%90", "%FF%FE", "x%C3", "%ED%B2%80");

    private static final List<String> DIRECTORIES = List.of("d0", "d1", "d%E9", "d0/d2", "d0/d2/d3", "d1/a.d");
    private static final List<String> OF_GUESTS =
            List.of("pve1/qemu-server", "pve2/qemu-server", "pve2/lxc", "p_q/lxc");
    /** The last ones only look like guests. */
    private static final List<String> GUESTS = List.of("100", "101", "102", "4294967295", "4294967296", "0100", "1x");

    private final SplittableRandom random;
    private final String owner;
    private final boolean isMount;

    RandomCommands(SplittableRandom random, String owner, boolean isMount) {
        this.random = random;
        this.owner = owner;
        this.isMount = isMount;
    }

    /** Returns the commands for the directories that stay. */
    static String[] preparation() {
        return OF_GUESTS.stream().map(each -> "mkdir nodes/" + each).toArray(String[]::new);
    }

    /** Returns the next commands, mostly one. */
    List<String> next() {
        int dice = random.nextInt(isMount ? 20 : 13);
        return switch (dice) {
            case 0, 1, 2 -> List.of("put " + file() + content());
            case 3, 4 -> List.of("mkdir " + pick(DIRECTORIES));
            case 5, 6 -> List.of("delete " + file());
            case 7 -> List.of("delete " + pick(DIRECTORIES));
            case 8, 9 -> move(file(), file());
            case 10 -> moveGuest();
            case 11 -> moveDirectory();
            case 12 -> lock();
            case 13 -> List.of("replace " + file() + content());
            case 14, 15 -> List.of("write " + file() + " " + random.nextInt(1, 300) + " 1 " + offset());
            case 16 -> List.of("touch " + (random.nextBoolean() ? file() : pick(DIRECTORIES)) + " " + time());
            case 17 -> List.of("touch " + lockPath() + " " + (random.nextBoolean() ? 0 : time()));
            case 18 -> List.of("move-to-new " + lockPath() + " moved-" + owner);
            default -> resize();
        };
    }

    private String file() {
        return switch (random.nextInt(4)) {
            case 0 -> pick(FILES);
            case 1 -> guest(pick(GUESTS));
            default -> pick(DIRECTORIES) + "/" + pick(FILES.subList(3, 7));
        };
    }

    private String guest(String id) {
        return "nodes/" + pick(OF_GUESTS) + "/" + id + ".conf";
    }

    private List<String> moveGuest() {
        String id = pick(GUESTS);
        return move(guest(id), guest(id));
    }

    private List<String> move(String from, String to) {
        return isMount && from.equals(to) ? List.of() : List.of("move " + from + " " + to);
    }

    /** No other client makes that target. */
    private List<String> moveDirectory() {
        String target = (random.nextBoolean() ? "" : pick(DIRECTORIES) + "/") + "moved-" + owner;
        return List.of((isMount ? "move-to-new " : "move ") + pick(DIRECTORIES) + " " + target, "delete " + target);
    }

    private List<String> lock() {
        if (isMount) return List.of((random.nextInt(3) == 0 ? "mkdir " : "delete ") + lockPath());
        String name = "lock" + random.nextInt(3);
        return List.of("lock " + name + " 0", "put " + file() + content(), "unlock " + name);
    }

    private String lockPath() {
        return "priv/lock/lock" + random.nextInt(3);
    }

    /** No other client empties that file. */
    private List<String> resize() {
        String file = "resized-" + owner;
        return List.of("put " + file + " 100 1", "resize " + file + " " + offset());
    }

    private String content() {
        int size = switch (random.nextInt(100)) {
            case 0 -> random.nextInt(300_000);
            case 1, 2, 3, 4, 5, 6, 7, 8, 9 -> 0;
            default -> random.nextInt(2000);
        };
        return " " + size + " " + random.nextInt();
    }

    /** Sometimes around the limit of a file. */
    private int offset() {
        return random.nextInt(100) == 0 ? (1 << 20) - 200 + random.nextInt(400) : random.nextInt(3000);
    }

    /** Also beyond the year 2038. */
    private long time() {
        return random.nextLong(1, 1L << 32);
    }

    private String pick(List<String> some) {
        return some.get(random.nextInt(some.size()));
    }
}
