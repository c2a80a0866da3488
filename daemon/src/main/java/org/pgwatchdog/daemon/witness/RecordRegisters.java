package org.pgwatchdog.daemon.witness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.replication.epoch.FullCopy;
import org.pgwatchdog.replication.epoch.RecordFields;
import org.pgwatchdog.replication.rules.ClusterRecord;
import org.pgwatchdog.replication.rules.RecordCopy;

/// The copy of the cluster record in a witness store. The caller's node evaluates each request, and a conditional write makes the
/// update atomic. Thread-safe; calls block.
///
/// The decisive register stays in format 1, so that a node of an earlier release can still use it. A second register has format 2,
/// and counts only if it has the same ballot. The fields of format 3 are in registers that never change, and are named after their
/// checksum. The decisive register has that checksum in the place where earlier releases expect a random ID.
final class RecordRegisters {
    private static final Pattern ENTRY =
            Pattern.compile(
                    Pattern.quote(WitnessStore.COPY_PREFIX) + "(.*?)(?:\\.([0-9a-f-]{36}))?");
    private static final String CHECKSUM_PREFIX = "3-";
    private static final int CHECKSUM_BYTES = 17;

    /// The number of characters in each register with fields but the last one.
    private static final int PART = 200;

    private final String name;

    /// The fields that were last read or written. They change only with a promotion, so most requests need not fetch them.
    private volatile String cached = "";

    RecordRegisters(String name) {
        this.name = name;
    }

    FullCopy exchange(Registers store, FullCopy request) throws IOException {
        RecordCopy base = request.base();
        FullCopy decisive = exchange(store, name, withBase(request, base.inFormat1().record()));
        if (decisive.base().isBlank()) {
            return decisive;
        }
        boolean accepted = !base.isBlank() && decisive.grants(request);
        FullCopy whole =
                exchange(
                        store,
                        name + "-2",
                        accepted && !base.isFormat1() ? FullCopy.of(base) : FullCopy.BLANK);
        return whole.accepted().equals(decisive.accepted())
                ? withBase(decisive, whole.record().base())
                : decisive;
    }

    private static FullCopy withBase(FullCopy copy, ClusterRecord base) {
        return new FullCopy(
                copy.promised(),
                copy.accepted(),
                copy.record().with(base, copy.record().promotions()),
                true);
    }

    private FullCopy exchange(Registers store, String register, FullCopy request)
            throws IOException {
        for (int attempt = 0; attempt < WitnessStore.EXCHANGE_ATTEMPTS; attempt++) {
            Optional<Registers.Value> found = store.read(register);
            FullCopy before =
                    found.isEmpty()
                            ? FullCopy.BLANK
                            : parse(store, found.get().text())
                                    .orElseThrow(() ->
                                            new IOException(
                                                    register
                                                            + " was not written by this release of pgwatchdog"));
            FullCopy after = before.after(request);
            if (after.equals(before)) {
                return after;
            }
            String id =
                    after.record().needsFormat3()
                            ? storeFields(store, RecordFields.format(after.record()))
                            : UUID.randomUUID().toString();
            String next = WitnessStore.COPY_PREFIX + after.base().format() + "." + id;
            if (store.replace(register, found.map(Registers.Value::version), next).isPresent()) {
                return after;
            }
        }
        throw new IOException(register + " is being changed by the other node");
    }

    /// A copy whose fields have been removed is still true, and the nodes complete it again.
    private Optional<FullCopy> parse(Registers store, String text) throws IOException {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches()) {
            return Optional.empty();
        }
        String id = entry.group(2);
        Optional<String> fields =
                id != null && id.startsWith(CHECKSUM_PREFIX)
                        ? readFields(store, id)
                        : Optional.empty();
        return FullCopy.parse(entry.group(1) + fields.map(it -> "\n" + it).orElse(""));
    }

    private Optional<String> readFields(Registers store, String id) throws IOException {
        String known = cached;
        if (checksum(known).equals(id)) {
            return Optional.of(known);
        }
        StringBuilder fields = new StringBuilder();
        for (int index = 0; fields.length() == index * PART; index++) {
            store.read(part(id, index))
                    .ifPresent(
                            it -> fields.append(it.text().replaceFirst("^" + CHECKSUM_PREFIX, "")));
        }
        Optional<String> found =
                Optional.of(fields.toString()).filter(it -> checksum(it).equals(id));
        found.ifPresent(it -> cached = it);
        return found;
    }

    /// @return their checksum
    private String storeFields(Registers store, String fields) throws IOException {
        String id = checksum(fields);
        if (!fields.equals(cached)) {
            for (int from = 0; from < fields.length(); from += PART) {
                String register = part(id, from / PART);
                String text =
                        CHECKSUM_PREFIX
                                + fields.substring(from, Math.min(fields.length(), from + PART));
                if (store.replace(register, Optional.empty(), text).isEmpty()
                        && store.read(register).isEmpty()) {
                    throw new IOException(register + " is being written by the other node");
                }
            }
            cached = fields;
        }
        return id;
    }

    private String part(String id, int index) {
        return name + "-" + id + "-" + index;
    }

    private static String checksum(String fields) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(fields.getBytes(StandardCharsets.US_ASCII));
            return CHECKSUM_PREFIX + HexFormat.of().formatHex(digest, 0, CHECKSUM_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
