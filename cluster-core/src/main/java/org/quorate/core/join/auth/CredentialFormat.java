package org.quorate.core.join.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.json.JsonObject;
import org.quorate.core.json.JsonObject.Malformed;

/** The format version of {@link PasswordFile} and {@link TokenFile}, and the rule for files without an authority. */
final class CredentialFormat {
    static final int VERSION = 1;

    private CredentialFormat() {}

    /** Throws a {@link ClusterException} if the content has a newer format. A missing version means 1. */
    static void check(Path file, JsonObject in) throws Malformed {
        long version = in.has("format") ? in.number("format", 1, Integer.MAX_VALUE) : 1;
        if (version > VERSION)
            throw new ClusterException(
                    Code.DATA_DIR_UNUSABLE,
                    file + " has format " + version + ", but this version of Quorate reads only up to format " + VERSION
                            + "; run the newer version, or remove the file");
    }

    /** Throws a {@link ClusterException} if the file has a newer format, so that it is not replaced or deleted. */
    static void checkReplaceable(Path file) {
        byte[] text = {};
        try {
            text = PasswordFile.readSmall(file);
            check(file, JsonObject.parse(text));
        } catch (IOException | Malformed missingOrDamaged) {
            // replacing the file is the remedy
        } catch (ClusterException refused) {
            // a file that was refused unread, for its permissions, may be replaced, too
            if (text.length > 0) throw refused;
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    /** Returns whether the file names no authority and was written after this cluster's, so it is this cluster's. */
    static boolean isAdoptable(Path directory, Path file, JsonObject in) throws IOException {
        Path authority = directory.resolve("ca/ca.pem");
        return !in.has("authority")
                && Files.exists(authority)
                && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(authority)) > 0;
    }
}
