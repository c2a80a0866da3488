package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.regex.Pattern;

/// The parameters for physical replication slots.
final class SlotSettings {
    private static final String LIMIT = "replication_slot_limit";
    private static final String ON_STANDBYS = "replication_slots_on_standbys";
    private static final String PERMANENT = "replication_permanent_slots";

    /// It also applies in place of a percentage if the size of the disk is unknown.
    private static final long LIMIT_DEFAULT = 16L << 30;

    private static final int PERMANENT_MAX = 32;
    private static final Pattern NAME = Pattern.compile("(?!pgwatchdog_[0-9]+$)[a-z0-9_]{1,63}");

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.of(LIMIT, new Kind.DiskSpace(), Long.toString(LIMIT_DEFAULT))
                            .clusterWide(),
                    Parameter.flag(ON_STANDBYS, false).clusterWide(),
                    Parameter.shaped(
                                    PERMANENT,
                                    text ->
                                            names(text).size() <= PERMANENT_MAX
                                                    && names(text).stream()
                                                            .allMatch(NAME.asMatchPredicate()),
                                    "at most "
                                            + PERMANENT_MAX
                                            + " slot names other than pgwatchdog_N, separated by commas, each of up to 63 lower-case letters, digits and underscores")
                            .clusterWide());

    private SlotSettings() {}

    static long limitBytes(ConfigValues values) {
        return limitPercent(values) > 0 ? LIMIT_DEFAULT : Long.parseLong(values.text(LIMIT));
    }

    static int limitPercent(ConfigValues values) {
        String text = values.text(LIMIT);
        return text.endsWith("%") ? Integer.parseInt(text.replace("%", "")) : 0;
    }

    static boolean onStandbys(ConfigValues values) {
        return values.flag(ON_STANDBYS);
    }

    static List<String> permanent(ConfigValues values) {
        return names(values.text(PERMANENT));
    }

    private static List<String> names(String text) {
        return ValueText.list(text, ',').stream().distinct().toList();
    }
}
