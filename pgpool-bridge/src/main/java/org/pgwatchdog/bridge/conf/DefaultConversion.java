package org.pgwatchdog.bridge.conf;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Writes out old default values that 4.x has changed.
final class DefaultConversion {
    private final ConfText text;
    private final ConfigValues configValues;

    DefaultConversion(ConfText text, ConfigValues configValues) {
        this.text = text;
        this.configValues = configValues;
    }

    void convert(OldRelease release) {
        defaults(release)
                .forEach((key, value) -> {
                    if (!text.has(key)) {
                        text.insert(
                                Optional.empty(),
                                key + " = " + value,
                                "the default of that time; it has changed since");
                    }
                });
    }

    private Map<String, String> defaults(OldRelease release) {
        Map<String, String> defaults = new LinkedHashMap<>();
        defaults.put("load_balance_mode", "off");
        defaults.put("failover_when_quorum_exists", "off");
        defaults.put("failover_require_consensus", "off");
        defaults.put("sr_check_period", "0");
        if (!configValues.time("health_check_period").isZero()) {
            defaults.put("health_check_user", "'nobody'");
        }
        if (configValues.isWritten("sr_check_period")
                && !configValues.time("sr_check_period").isZero()) {
            defaults.put("sr_check_user", "'nobody'");
        }
        if (text.value("recovery_1st_stage_command").filter(one -> !one.isEmpty()).isPresent()) {
            defaults.put("recovery_database", "'template1'");
        }
        if (release == OldRelease.V3_5_TO_4_1) {
            defaults.put("clear_memqcache_on_escalation", "off");
            if (configValues.text("wd_lifecheck_method").equals("query")) {
                defaults.put("wd_lifecheck_dbname", "'postgres'");
            }
        }
        return defaults;
    }
}
