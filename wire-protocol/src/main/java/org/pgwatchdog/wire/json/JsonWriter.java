package org.pgwatchdog.wire.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/// Writes one object as native nodes do (protocol v4, 4.1; native `jw_*`): no blanks except one between the colon and
/// `[` or `{`, booleans as 0 and 1, keys in the order of the calls. One use, one thread.
///
/// Never writes an empty object or array, because those crash native readers: closing one throws an
/// [IllegalStateException].
public final class JsonWriter {
    /// Initial capacity in bytes. Enough for a node info of pgwatchdog; larger documents grow it.
    private static final int CAPACITY = 576;

    /// Depth of nested objects and arrays; native documents have three levels.
    private static final int DEPTH_MAX = 32;

    private byte[] out;
    private int length;
    private int depth;

    /// One bit per level, the innermost last: 1 is an array.
    private int arrays;

    private boolean first = true;

    /// Creates a writer inside its root object.
    public JsonWriter() {
        this(CAPACITY);
    }

    /// Creates a writer inside its root object, for a document whose length is usually known.
    ///
    /// @param likelyLength in bytes, from 1; if it is right, nothing is copied at the end
    public JsonWriter(int likelyLength) {
        out = new byte[likelyLength];
        open(false);
    }

    public JsonWriter field(String key, long value) {
        key(key);
        number(value);
        return this;
    }

    public JsonWriter field(String key, boolean value) {
        return field(key, value ? 1 : 0);
    }

    public JsonWriter field(String key, String value) {
        key(key);
        quote(value);
        return this;
    }

    public JsonWriter beginArray(String key) {
        key(key);
        put(' ');
        open(true);
        return this;
    }

    /// Writes an array of objects; nothing if there are none.
    ///
    /// @param members writes the members of one
    public <T> JsonWriter objects(String key, List<T> all, BiConsumer<JsonWriter, T> members) {
        if (all.isEmpty()) {
            return this;
        }
        beginArray(key);
        for (T one : all) {
            members.accept(beginElement(), one);
            end();
        }
        return end();
    }

    public JsonWriter beginObject(String key) {
        key(key);
        put(' ');
        open(false);
        return this;
    }

    /// Begins an object as the next element of the open array.
    public JsonWriter beginElement() {
        separate();
        open(false);
        return this;
    }

    /// Writes an integer as the next element of the open array.
    public JsonWriter element(long value) {
        separate();
        number(value);
        return this;
    }

    /// Closes what was opened last.
    public JsonWriter end() {
        if (first) {
            throw new IllegalStateException(
                    "an empty JSON object or array crashes the built-in watchdog");
        }
        put((arrays & 1) == 1 ? ']' : '}');
        arrays >>>= 1;
        depth--;
        return this;
    }

    /// Closes the root and returns the document.
    public byte[] bytes() {
        close();
        return length == out.length ? out : Arrays.copyOf(out, length);
    }

    /// Closes the root and returns the document with a NUL, for clients that read it as a C string.
    public byte[] bytesWithNul() {
        close();
        return Arrays.copyOf(out, length + 1);
    }

    private void close() {
        end();
        if (depth != 0) {
            throw new IllegalStateException("JSON with " + depth + " parts still open");
        }
    }

    private void open(boolean array) {
        if (depth == DEPTH_MAX) {
            throw new IllegalStateException("JSON deeper than " + DEPTH_MAX + " levels");
        }
        put(array ? '[' : '{');
        arrays = arrays << 1 | (array ? 1 : 0);
        depth++;
        first = true;
    }

    private void key(String key) {
        separate();
        quote(key);
        put(':');
    }

    private void separate() {
        if (!first) {
            put(',');
        }
        first = false;
    }

    /// Writes a quoted string. Native nodes escape only the seven characters below. Other control characters become
    /// `\\u` escapes here: only the native parser would accept them unescaped.
    private void quote(String text) {
        put('"');
        for (int index = 0; index < text.length(); index++) {
            char character = text.charAt(index);
            if (isPlain(character)) {
                put(character);
                continue;
            }
            switch (character) {
                case '"', '\\' -> escape(character);
                case '\b' -> escape('b');
                case '\f' -> escape('f');
                case '\n' -> escape('n');
                case '\r' -> escape('r');
                case '\t' -> escape('t');
                default -> {
                    if (character < ' ') {
                        escape('u');
                        put('0');
                        put('0');
                        put(Character.forDigit(character >> 4, 16));
                        put(Character.forDigit(character & 15, 16));
                    } else {
                        int codePoint = text.codePointAt(index);
                        put(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
                        index += Character.charCount(codePoint) - 1;
                    }
                }
            }
        }
        put('"');
    }

    private static boolean isPlain(char character) {
        return character >= ' ' && character < 0x80 && character != '"' && character != '\\';
    }

    private void escape(char character) {
        put('\\');
        put(character);
    }

    private void number(long value) {
        if (value < 0) {
            put(Long.toString(value).getBytes(StandardCharsets.US_ASCII));
            return;
        }
        int digits = 1;
        for (long rest = value / 10; rest > 0; rest /= 10) {
            digits++;
        }
        long rest = value;
        for (int place = length + digits - 1; place >= length; place--) {
            room(place);
            out[place] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        length += digits;
    }

    private void put(byte[] bytes) {
        for (byte one : bytes) {
            put((char) (one & 0xff));
        }
    }

    /// Writes one byte, given as the character of the same code.
    private void put(char character) {
        room(length);
        out[length++] = (byte) character;
    }

    /// Grows the buffer until it has a byte at `place`.
    private void room(int place) {
        if (place >= out.length) {
            out = Arrays.copyOf(out, place * 2);
        }
    }
}
