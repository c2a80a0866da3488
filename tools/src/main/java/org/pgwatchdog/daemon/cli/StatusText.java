package org.pgwatchdog.daemon.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.HistoryEntry;

/// The status document as text for people, 80 columns wide: the cluster, its nodes, its backends and the latest warnings.
/// Members that the daemon of an older version does not send are left out.
final class StatusText {
    private static final int WIDTH = 80;
    private static final int LABEL = 10;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm:ss");

    private final StringBuilder text = new StringBuilder();
    private final JsonObject status;
    private final JsonObject vip;
    private final String local;
    private final boolean colours;
    private final ZoneId zone;

    private StatusText(JsonObject status, boolean colours, ZoneId zone) {
        this.status = status;
        this.vip = status.getAsJsonObject("vip");
        this.local = text(status.getAsJsonObject("local"), "id");
        this.colours = colours;
        this.zone = zone;
    }

    /// @param warnings what may explain it, the oldest first
    /// @param colours whether to use the terminal's escape sequences for colours
    /// @param zone the time zone for displayed times
    static String of(JsonObject status, List<HistoryEntry> warnings, boolean colours, ZoneId zone) {
        StatusText shown = new StatusText(status, colours, zone);
        shown.cluster();
        shown.surroundings();
        shown.text.append('\n');
        shown.nodes();
        shown.backends();
        shown.warnings(warnings);
        return shown.text.toString().stripTrailing();
    }

    private void cluster() {
        JsonObject own = status.getAsJsonObject("local");
        line("node", local + "  " + text(own, "state") + " (" + text(own, "role") + ")");
        if (status.get("leader").isJsonNull()) {
            line("leader", "none", Tone.BAD);
        } else {
            JsonObject leader = status.getAsJsonObject("leader");
            String term = text(leader, "term");
            line(
                    "leader",
                    text(leader, "id")
                            + "  \""
                            + text(leader, "name")
                            + "\" since "
                            + time(leader)
                            + (term.equals("0") ? "" : ", term " + term));
        }
        quorum(status.getAsJsonObject("quorum"));
        if (status.get("paused").getAsBoolean()) {
            line(
                    "paused",
                    "no elections and no moves of the virtual IP until pgwatchdog resume",
                    Tone.DOUBTFUL);
        }
        virtualIp();
        problems();
        releases();
        legacy();
    }

    private void problems() {
        if (isSet(status, "problems")) {
            for (JsonElement problem : status.getAsJsonArray("problems")) {
                line("problem", HistoryEntry.plain(problem.getAsString()), Tone.BAD);
            }
        }
    }

    private void quorum(JsonObject quorum) {
        boolean there = !quorum.has("code") || quorum.get("code").getAsInt() >= 0;
        line(
                "quorum",
                text(quorum, "state")
                        + " ("
                        + text(quorum, "required")
                        + " of "
                        + (isSet(quorum, "witnessStore") ? "3" : text(quorum, "members"))
                        + " needed)",
                there ? Tone.PLAIN : Tone.BAD);
        for (JsonElement element : status.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            String membership = text(node, "membership");
            if (!membership.equals("MEMBER") && !membership.equals("-")) {
                more(
                        "node " + text(node, "id") + " does not count for it: " + membership,
                        Tone.DOUBTFUL);
            }
        }
        if (isSet(quorum, "witnessStore")) {
            witnessStore(quorum.getAsJsonObject("witnessStore"));
        }
    }

    private void witnessStore(JsonObject store) {
        if (isSet(store, "trouble")) {
            line("witness", "NOT ready: " + HistoryEntry.plain(text(store, "trouble")), Tone.BAD);
        } else if (store.get("supports").getAsBoolean()) {
            line("witness", "stands in for the other node", Tone.DOUBTFUL);
        } else {
            boolean ready = store.get("ready").getAsBoolean();
            line("witness", ready ? "ready" : "not ready yet", ready ? Tone.PLAIN : Tone.DOUBTFUL);
        }
        if (store.get("behind").getAsBoolean()) {
            more("the other node may have newer data: no failover until it is back", Tone.BAD);
        }
    }

    private void virtualIp() {
        boolean held = vip.get("held").getAsBoolean();
        // AWS may not lead clients here although the address is on this host.
        boolean failed = held && isSet(vip, "lastError") && !text(vip, "phase").equals("escalated");
        String address = text(vip, "address");
        JsonElement lease = vip.get("leaseRemainingMs");
        boolean hasLease = lease != null && !lease.isJsonNull();
        line(
                "vip",
                (address.equals("-") ? "none configured" : address)
                        + (failed
                                ? "  NOT raised, though on this host ("
                                : held ? "  held here (" : "  not here (")
                        + text(vip, "method")
                        + (hasLease ? ", lease " + seconds(lease) : "")
                        + ")",
                failed ? Tone.BAD : held ? Tone.GOOD : Tone.PLAIN);
        if (isSet(vip, "lastError")) {
            more("last error: " + text(vip, "lastError"), Tone.BAD);
        }
        reachable();
        if (isSet(vip, "disagreement")) {
            more("DIFFERS: " + text(vip, "disagreement") + remedy(vip, "disagreement"), Tone.BAD);
        }
        if (isSet(vip, "region")) {
            line("region", text(vip, "region") + ", from " + text(vip, "regionFrom"));
        }
        monitors();
        readiness();
    }

    private void reachable() {
        if (isSet(vip, "reachable")) {
            JsonObject attempt = vip.getAsJsonObject("reachable");
            if (attempt.get("ok").getAsBoolean()) {
                more(
                        "reachable from here by "
                                + text(attempt, "via")
                                + " in "
                                + text(attempt, "latencyMs")
                                + " ms",
                        Tone.PLAIN);
            } else {
                more(
                        "NOT reachable from here since "
                                + time(attempt)
                                + ": "
                                + text(attempt, "error"),
                        Tone.BAD);
            }
        }
        for (JsonElement element : status.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            if (isSet(node, "vipReachable") && !text(node, "id").equals(local)) {
                JsonObject theirs = node.getAsJsonObject("vipReachable");
                if (!theirs.get("ok").getAsBoolean()) {
                    more(
                            "NOT reachable from node "
                                    + text(node, "id")
                                    + " since "
                                    + time(theirs),
                            Tone.BAD);
                }
            }
        }
    }

    /// Shows only the monitors with a problem.
    private void monitors() {
        if (vip.has("monitors")) {
            for (JsonElement element : vip.getAsJsonArray("monitors")) {
                JsonObject monitor = element.getAsJsonObject();
                if (!text(monitor, "state").equals("ok")) {
                    line(
                            "monitor",
                            text(monitor, "name")
                                    + "  "
                                    + text(monitor, "state")
                                    + " since "
                                    + time(monitor)
                                    + ": "
                                    + code(monitor)
                                    + text(monitor, "detail")
                                    + remedy(monitor),
                            Tone.BAD);
                }
            }
        }
    }

    /// Shows what would prevent each method from raising the address here.
    private void readiness() {
        if (vip.has("readiness")) {
            for (JsonElement element : vip.getAsJsonArray("readiness")) {
                JsonObject report = element.getAsJsonObject();
                for (JsonElement one : report.getAsJsonArray("problems")) {
                    JsonObject problem = one.getAsJsonObject();
                    line(
                            "not ready",
                            text(report, "method")
                                    + " since "
                                    + time(report)
                                    + ": "
                                    + code(problem)
                                    + text(problem, "cause")
                                    + remedy(problem),
                            Tone.BAD);
                }
            }
        }
    }

    /// Shows nodes with a release that has known problems.
    private void releases() {
        for (JsonElement element : status.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            if (isSet(node, "releaseTrouble")) {
                line(
                        "release",
                        "node "
                                + text(node, "id")
                                + ": "
                                + text(node, "releaseTrouble")
                                + remedy(node, "releaseTrouble"),
                        Tone.DOUBTFUL);
            }
        }
    }

    /// Shows data that only clusters of Pgpool-II 3.3 and 3.4 have.
    private void legacy() {
        if (status.has("legacy")) {
            JsonObject legacy = status.getAsJsonObject("legacy");
            line(
                    "protocol",
                    "3  "
                            + text(legacy, "phase")
                            + ": "
                            + text(legacy, "why")
                            + (legacy.get("lockHolder").getAsBoolean()
                                    ? "; holds the interlock"
                                    : "")
                            + (legacy.get("recovery").getAsBoolean() ? "; online recovery" : ""));
        }
    }

    /// Shows the availability zone and the hosts outside the cluster, if they are monitored.
    private void surroundings() {
        if (isSet(status, "zone")) {
            JsonObject one = status.getAsJsonObject("zone");
            String messages =
                    one.getAsJsonArray("messages").asList().stream()
                            .map(JsonElement::getAsString)
                            .collect(Collectors.joining("; "));
            line(
                    "zone",
                    text(one, "name")
                            + "  "
                            + text(one, "state")
                            + (messages.isEmpty() ? "" : ": " + messages)
                            + (isSet(one, "error") ? ": " + text(one, "error") : "")
                            + remedy(one));
        }
        if (isSet(status, "outside")) {
            JsonObject outside = status.getAsJsonObject("outside");
            if (outside.get("reached").getAsBoolean()) {
                line("outside", "reached");
            } else {
                line(
                        "outside",
                        "CUT OFF since " + time(outside) + ": " + text(outside, "detail"),
                        Tone.BAD);
            }
        }
    }

    private void nodes() {
        TextTable table = new TextTable();
        table.row("ID", "NODE", "STATE", "ROLE", "LAST HEARD", "KIND");
        for (JsonElement element : status.getAsJsonArray("nodes")) {
            JsonObject node = element.getAsJsonObject();
            boolean down = text(node, "pgpoolUp").equals("false");
            boolean suspected = isSuspected(node);
            boolean explained =
                    isSet(node, "lostReason")
                            && !text(node, "lostReason").equals(text(node, "state"));
            String reason = explained ? " (" + text(node, "lostReason") + ")" : "";
            String state =
                    text(node, "state")
                            + reason
                            + (down ? ", pgpool DOWN" : "")
                            + (suspected ? ", suspected" : "");
            Tone tone =
                    down || text(node, "role").equals("down")
                            ? Tone.BAD
                            : suspected
                                    ? Tone.DOUBTFUL
                                    : text(node, "role").equals("active") ? Tone.GOOD : Tone.PLAIN;
            table.row(
                    TextTable.Cell.of(text(node, "id")),
                    TextTable.Cell.of(text(node, "host") + ":" + text(node, "wdPort")),
                    new TextTable.Cell(state, tone),
                    TextTable.Cell.of(text(node, "role")),
                    TextTable.Cell.of(heard(node)),
                    TextTable.Cell.of(text(node, "kind")));
        }
        table.appendTo(text, WIDTH, 1, colours);
    }

    private void backends() {
        if (status.getAsJsonArray("backends").isEmpty()) {
            return;
        }
        TextTable table = new TextTable();
        List<JsonObject> backends =
                status.getAsJsonArray("backends").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList();
        boolean managed = backends.stream().anyMatch(one -> ReplicationText.of(one).isPresent());
        List<String> more = managed ? ReplicationText.HEADS : List.of();
        table.row(
                Stream.concat(Stream.of("ID", "BACKEND", "STATUS", "ROLE"), more.stream())
                        .toArray(String[]::new));
        for (JsonObject backend : backends) {
            String state = text(backend, "status");
            boolean silent = text(backend, BackendAnswers.MEMBER).equals("false");
            boolean bad = silent || state.equals("down") || state.equals("quarantine");
            List<TextTable.Cell> cells =
                    new ArrayList<>(
                            List.of(
                                    TextTable.Cell.of(text(backend, "id")),
                                    TextTable.Cell.of(
                                            text(backend, "host") + ":" + text(backend, "port")),
                                    new TextTable.Cell(
                                            plain(state) + (silent ? ", but NO ANSWER" : ""),
                                            bad ? Tone.BAD : Tone.PLAIN),
                                    TextTable.Cell.of(text(backend, "role"))));
            cells.addAll(
                    ReplicationText.of(backend)
                            .map(ReplicationText::cells)
                            .orElseGet(
                                    () -> more.stream().map(_ -> TextTable.Cell.of("-")).toList()));
            table.row(cells.toArray(TextTable.Cell[]::new));
        }
        text.append('\n');
        table.appendTo(text, managed ? 2 * WIDTH : WIDTH, 1, colours);
        if (isSet(status, "noPrimary")) {
            line("no primary", text(status, "noPrimary"), Tone.BAD);
        }
        for (JsonObject backend : backends) {
            ReplicationText.of(backend)
                    .flatMap(ReplicationText::trouble)
                    .ifPresent(trouble -> {
                        line("backend " + text(backend, "id"), trouble.cause(), Tone.BAD);
                        if (!trouble.remedy().isEmpty()) {
                            more(trouble.remedy(), Tone.PLAIN);
                        }
                    });
        }
    }

    /// Pgpool-II calls an attached backend "waiting" until a client has used it.
    private static String plain(String status) {
        return status.equals("waiting") ? "up" : status;
    }

    private void warnings(List<HistoryEntry> warnings) {
        if (warnings.isEmpty()) {
            return;
        }
        text.append("\nLATEST WARNINGS (pgwatchdog events has all)\n");
        for (HistoryEntry warning : warnings) {
            line(
                    CLOCK.format(warning.at().atZone(zone)),
                    HistoryEntry.plain(warning.text()),
                    warning.level() == NoticeLevel.ERROR ? Tone.BAD : Tone.DOUBTFUL);
        }
    }

    /// The time since the last sign of life from a node. A daemon of an older version only reports the last packet, and
    /// a healthy standby may not send one for minutes.
    private String heard(JsonObject node) {
        if (text(node, "id").equals(local)) {
            return "this node";
        }
        JsonElement heard = node.has("heardMs") ? node.get("heardMs") : node.get("lastHeardMs");
        return heard.isJsonNull() ? "never" : seconds(heard) + " ago";
    }

    private static boolean isSuspected(JsonObject node) {
        return isSet(node, "suspicion")
                && node.getAsJsonObject("suspicion").get("suspected").getAsBoolean();
    }

    private static String code(JsonObject problem) {
        String code = text(problem, "code");
        return code.equals("-") || text(problem, "detail").startsWith("[") ? "" : "[" + code + "] ";
    }

    private static String remedy(JsonObject problem) {
        String remedy = text(problem, "remedy");
        return remedy.equals("-") || text(problem, "detail").endsWith(remedy) ? "" : "; " + remedy;
    }

    /// The remedy for a problem, from the member beside it.
    private static String remedy(JsonObject object, String name) {
        return isSet(object, name + "Remedy") ? "; " + text(object, name + "Remedy") : "";
    }

    private static String seconds(JsonElement millis) {
        return String.format(Locale.ROOT, "%.1f s", millis.getAsLong() / 1e3);
    }

    /// The member `since` as local time, in whole seconds.
    private String time(JsonObject object) {
        String since = text(object, "since");
        try {
            return TIME.format(Instant.parse(since).atZone(zone));
        } catch (DateTimeParseException _) {
            return since;
        }
    }

    private void line(String label, String value) {
        line(label, value, Tone.PLAIN);
    }

    /// Adds a line. A long value is broken between words, and its further lines are indented.
    private void line(String label, String value, Tone tone) {
        text.append(label).append(" ".repeat(LABEL - label.length()));
        StringBuilder row = new StringBuilder();
        for (String word : value.split(" ", -1)) {
            if (!row.isEmpty() && LABEL + row.length() + 1 + word.length() > WIDTH) {
                text.append(tone.paint(row.toString(), colours)).append('\n');
                text.append(" ".repeat(LABEL));
                row.setLength(0);
            }
            row.append(row.isEmpty() ? "" : " ").append(word);
        }
        text.append(tone.paint(row.toString(), colours)).append('\n');
    }

    private void more(String value, Tone tone) {
        line("", value, tone);
    }

    private static boolean isSet(JsonObject object, String name) {
        JsonElement value = object.get(name);
        return value != null && !value.isJsonNull();
    }

    /// The value of a member without control characters, because a node's name could otherwise change the terminal.
    private static String text(JsonObject object, String name) {
        return isSet(object, name)
                ? object.get(name).getAsString().replaceAll("\\p{Cc}", "?")
                : "-";
    }
}
