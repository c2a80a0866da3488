package org.pgwatchdog.tools.doctor.aws;

import com.google.gson.GsonBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import org.pgwatchdog.daemon.json.JsonOut;
import org.pgwatchdog.vip.aws.iam.PolicyStatement;

/// Writes IAM policies in the JSON format of AWS.
public final class PolicyJson {
    private PolicyJson() {}

    public static String document(List<PolicyStatement> statements) {
        JsonOut document =
                new JsonOut()
                        .put("Version", "2012-10-17")
                        .put("Statement", statements.stream().map(PolicyJson::statement).toList());
        return new GsonBuilder()
                .setPrettyPrinting()
                .disableHtmlEscaping()
                .create()
                .toJson(document.tree());
    }

    static JsonOut statement(PolicyStatement statement) {
        JsonOut one =
                new JsonOut()
                        .put("Sid", statement.sid())
                        .put("Effect", "Allow")
                        .put("Action", texts(statement.actions()))
                        .put("Resource", texts(statement.resources()));
        if (statement.conditions().isEmpty()) {
            return one;
        }
        var byOperator = new LinkedHashMap<String, JsonOut>();
        for (PolicyStatement.Condition each : statement.conditions()) {
            byOperator
                    .computeIfAbsent(each.operator(), _ -> new JsonOut())
                    .put(each.key(), texts(each.values()));
        }
        var conditions = new JsonOut();
        byOperator.forEach(conditions::put);
        return one.put("Condition", conditions);
    }

    /// A single text stands without a list around it.
    private static Object texts(List<String> values) {
        return values.size() == 1 ? values.getFirst() : values;
    }
}
