package org.pgwatchdog.tools.setup;

import java.util.List;
import java.util.Map;

/// Writes the parameters of the [MethodOption]s, after checking that the options fit together.
record MethodLines(Configuration conf, SetupRequest request) {
    private static final String BOUND = "vip_bound_to_process";

    void addTo(OwnFile own) throws SetupRefusal {
        MethodRequest asked = request.method();
        if (asked.equals(MethodRequest.NONE)) {
            return;
        }
        List<String> methods = asked.methods(conf);
        check(asked, methods);
        Map<MethodOption, String> changes = asked.changes(conf);
        changes.forEach((option, value) ->
                own.require(option.parameter(), value, "as " + option.flag() + " says"));
        if (!changes.containsKey(MethodOption.VIP_METHOD)) {
            return;
        }
        if (methods.contains("aws_route53")
                && conf.text(MethodOption.DNS_NAME.parameter()).isEmpty()) {
            own.addIfUnset(
                    "aws_route53_compare_and_swap",
                    "on",
                    "a former leader cannot overwrite the record of its successor");
        }
        if (!methods.contains("address") && conf.text(BOUND).isPresent()) {
            own.require(BOUND, "off", "only the method address supports it");
        }
    }

    private void check(MethodRequest asked, List<String> methods) throws SetupRefusal {
        for (MethodOption option : MethodOption.values()) {
            boolean isUsed = option == MethodOption.VIP_METHOD || methods.contains(option.method());
            if (!isUsed && asked.get(option).isPresent()) {
                throw new SetupRefusal(option.flag() + " requires --vip-method " + option.method());
            }
            if (isUsed
                    && option.isRequired()
                    && asked.get(option).or(() -> conf.text(option.parameter())).isEmpty()) {
                throw new SetupRefusal(
                        "the method " + option.method() + " requires " + option.flag());
            }
        }
        for (String method : List.of("address", "aws_route_table", "aws_secondary_ip")) {
            if (methods.contains(method)
                    && request.vip().or(() -> conf.text("delegate_ip")).isEmpty()) {
                throw new SetupRefusal("the method " + method + " requires --vip");
            }
        }
        if (methods.containsAll(List.of("address", "command"))) {
            throw new SetupRefusal("the methods address and command cannot be combined");
        }
        if (asked.editsAws() && !asked.usesAws(conf)) {
            throw new SetupRefusal(
                    "--edit-aws requires an AWS method, such as --vip-method aws_route_table");
        }
    }
}
