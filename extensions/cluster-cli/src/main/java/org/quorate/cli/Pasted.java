package org.quorate.cli;

import java.util.HexFormat;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a token or join information, as it arrives through a mail, a chat or a variable. */
final class Pasted implements ITypeConverter<String> {
    /** Returns the text without blanks, line breaks, invisible characters and quotes around it, and with plain hyphens. */
    static String dense(String text) {
        return text.replaceAll("[\\s\\p{Z}\\p{Cf}]", "")
                .replaceAll("^[\"'`\u2018-\u201F\u00AB\u00BB]+|[\"'`\u2018-\u201F\u00AB\u00BB]+$", "")
                .replaceAll("[\\p{Pd}\u2212]", "-");
    }

    @Override
    public String convert(String text) {
        String dense = dense(text);
        if (dense.isEmpty() && !text.isEmpty()) throw new TypeConversionException("it is blank");
        return dense;
    }

    /**
     * Reads a SHA-256 fingerprint in either case, with or without colons and the label that a tool prints. Returns any
     * other text as it is: the join then fails with the member's fingerprint.
     */
    static String fingerprint(String text) {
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
