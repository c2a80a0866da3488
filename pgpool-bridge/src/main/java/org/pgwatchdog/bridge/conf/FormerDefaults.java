package org.pgwatchdog.bridge.conf;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// What a missing line means to an old Pgpool-II, where it means something else to 4.3 and later, and so to pgwatchdog.
public final class FormerDefaults {
    private FormerDefaults() {}

    /// The defaults of 4.2 for which `conf` has no line, by name and without quotes (`pool_config_variables.c`).
    /// The names of 4.2 are those of today, so its pgpool.conf does not tell its release.
    public static Map<String, String> missingIn(PgpoolConf conf) {
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("failover_when_quorum_exists", "off");
        defaults.put("failover_require_consensus", "off");
        defaults.put("load_balance_mode", "off");
        defaults.put("clear_memqcache_on_escalation", "off");
        defaults.put("listen_backlog_multiplier", "32");
        defaults.put("sr_check_period", "0");
        if (conf.value("wd_lifecheck_method").filter("query"::equalsIgnoreCase).isPresent()) {
            defaults.put("wd_lifecheck_dbname", "postgres");
        }
        defaults.keySet().removeIf(key -> conf.find(key).isPresent());
        return defaults;
    }

    /// Writes out those of 4.2.
    static void writeOut(PgpoolConf conf, ConfText text) {
        insert(missingIn(conf), text, "the default of 4.2; it changed in 4.3");
    }

    /// Writes out those of 3.2 to 4.1.
    static void writeOut(OldRelease release, ConfText text, ConfigValues configValues) {
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("load_balance_mode", "off");
        defaults.put("failover_when_quorum_exists", "off");
        defaults.put("failover_require_consensus", "off");
        defaults.put("sr_check_period", "0");
        if (!configValues.time("health_check_period").isZero()) {
            defaults.put("health_check_user", "nobody");
        }
        if (configValues.isWritten("sr_check_period")
                && !configValues.time("sr_check_period").isZero()) {
            defaults.put("sr_check_user", "nobody");
        }
        if (text.value("recovery_1st_stage_command").filter(one -> !one.isEmpty()).isPresent()) {
            defaults.put("recovery_database", "template1");
        }
        if (release == OldRelease.V3_5_TO_4_1) {
            defaults.put("clear_memqcache_on_escalation", "off");
            if (configValues.text("wd_lifecheck_method").equals("query")) {
                defaults.put("wd_lifecheck_dbname", "postgres");
            }
        }
        defaults.keySet().removeIf(text::has);
        insert(defaults, text, "the default of the old release; it has changed since");
    }

    private static void insert(Map<String, String> defaults, ConfText text, String why) {
        defaults.forEach((key, value) ->
                text.insert(Optional.empty(), key + " = " + ConfEdit.written(value), why));
    }
}
