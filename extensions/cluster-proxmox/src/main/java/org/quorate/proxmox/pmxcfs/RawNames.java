package org.quorate.proxmox.pmxcfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;

/**
 * Converts between text and raw names, in which each character is one byte. A byte that is not part of valid UTF-8 becomes
 * a lone surrogate, U+DC80 to U+DCFF, so every name has a text that leads back to it.
 */
public final class RawNames {
    private static final int ESCAPE = 0xDC00;

    private RawNames() {}

    /** Returns the text of a raw name or path. */
    public static String text(String raw) {
        if (isAscii(raw)) return raw;
        ByteBuffer in = ByteBuffer.wrap(raw.getBytes(ISO_8859_1));
        CharBuffer out = CharBuffer.allocate(raw.length());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError()) out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
        return out.flip().toString();
    }

    /** Returns the raw form of a text. It leads back to that text unless it has other lone surrogates. */
    public static String raw(String text) {
        if (isAscii(text)) return text;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        text.codePoints().forEach(point -> {
            if (point >= (ESCAPE | 0x80) && point <= (ESCAPE | 0xFF)) out.write(point);
            else out.writeBytes(Character.toString(point).getBytes(UTF_8));
        });
        return out.toString(ISO_8859_1);
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(each -> each < 0x80);
    }
}
