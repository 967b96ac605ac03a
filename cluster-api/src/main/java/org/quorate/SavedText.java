package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Reads text as editors, shells, mails and chats leave it. Quorate applies this to join information, tokens, fingerprints
 * and secrets by itself; an application needs it only to read such a file:
 *
 * <pre>{@code
 * JoinRequest.of(JoinInfo.parse(SavedText.read(infoFile))).token(SavedText.read(tokenFile))
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class SavedText {
    /** Maximum size of a file: 1 MiB. */
    public static final int MAX_BYTES = 1 << 20;

    private SavedText() {}

    /**
     * Returns the text of a file in UTF-8 or UTF-16, without byte order marks and with {@code \n} for each line end. Blocks.
     *
     * @throws IOException if it cannot be read, has another encoding, or exceeds {@link #MAX_BYTES}
     */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) throw new IOException(file + " is larger than 1 MiB; check the path");
            String text =
                    charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.replace("\uFEFF", "").replaceAll("\r\n?", "\n");
        } catch (CharacterCodingException other) {
            throw new IOException(file + " is not text in UTF-8 or UTF-16; save it as UTF-8", other);
        }
    }

    /** Returns the encoding of a file that begins with these bytes: UTF-16 of either byte order, or else UTF-8. */
    public static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) return UTF_8;
        if ((bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE) || (bytes[0] != 0 && bytes[1] == 0)) return UTF_16LE;
        return (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF) || bytes[0] == 0 ? UTF_16BE : UTF_8;
    }

    /** Returns whether a character is a straight or typographic quotation mark, or a backtick. */
    public static boolean isQuote(char each) {
        return "\"'`\u00AB\u00BB".indexOf(each) >= 0 || (each >= '\u2018' && each <= '\u201F');
    }

    /**
     * Returns a token or join information without blanks, line breaks, invisible characters and quotes around it, and
     * with plain hyphens.
     */
    public static String dense(String text) {
        String dense = text.replaceAll("[\\s\\p{Z}\\p{Cf}]", "").replaceAll("[\\p{Pd}\u2212]", "-");
        int start = 0;
        int end = dense.length();
        while (start < end && isQuote(dense.charAt(start))) start++;
        while (start < end && isQuote(dense.charAt(end - 1))) end--;
        return dense.substring(start, end);
    }

    /**
     * Reads a SHA-256 fingerprint in either case, with or without colons and the label that a tool prints. Returns any
     * other text as it is: a join then fails with the member's fingerprint.
     */
    public static String fingerprint(String text) {
        String digits = dense(text)
                .toUpperCase(Locale.ROOT)
                .replaceFirst("^(SHA-?256)?(FINGERPRINT)?[:=]", "")
                .replaceAll("[:-]", "");
        return digits.matches("[0-9A-F]{64}")
                ? HexFormat.ofDelimiter(":")
                        .withUpperCase()
                        .formatHex(HexFormat.of().parseHex(digits))
                : text;
    }
}
