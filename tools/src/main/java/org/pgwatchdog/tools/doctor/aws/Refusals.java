package org.pgwatchdog.tools.doctor.aws;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.tools.doctor.check.CheckFinding;
import org.pgwatchdog.vip.aws.AwsProblem;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.FaultKind;

/// Explains failed calls. For a refusal, it names the forbidden action and resource, and uses STS to decode the message
/// if necessary.
///
/// @param advice returns the text that is appended to the remedy of a failed call
record Refusals(AwsCheckContext scene, Function<ApiFault, String> advice) {
    private static final Pattern ENCODED =
            Pattern.compile("Encoded authorization failure message:\\s*(\\S+)");
    private static final Pattern PLAIN =
            Pattern.compile("not authorized to perform: (\\S+) on resource: (\\S+)");

    private record Denial(String action, String resource, boolean explicit) {}

    Refusals(AwsCheckContext scene) {
        this(scene, _ -> "");
    }

    /// The findings about an answer, or the failure of its call.
    <T> List<CheckFinding> or(ApiResult<T> result, Function<T, List<CheckFinding>> judge) {
        return result.fold(judge, fault -> CheckFinding.fail(of(fault)).alone());
    }

    AwsProblem of(ApiFault fault) {
        AwsProblem problem = explain(fault);
        return problem.withRemedy(problem.remedy() + advice.apply(fault));
    }

    private AwsProblem explain(ApiFault fault) {
        if (fault.kind() != FaultKind.DENIED) {
            return AwsProblem.of(fault);
        }
        Optional<Denial> denial = decoded(fault.message()).or(() -> plain(fault.message()));
        if (denial.isEmpty()) {
            return AwsProblem.of(fault);
        }
        String what = denial.get().action() + " on " + denial.get().resource();
        return new AwsProblem(
                AwsProblem.Code.CALL_FAILED,
                fault.call()
                        + " "
                        + fault.target()
                        + ": "
                        + fault.code()
                        + ", "
                        + what
                        + (denial.get().explicit() ? " is denied by a policy" : " is not allowed"),
                denial.get().explicit()
                        ? "remove the Deny for " + what
                        : "allow " + what + " in the IAM policy of this node's role");
    }

    private Optional<Denial> decoded(String message) {
        Matcher encoded = ENCODED.matcher(message);
        if (!encoded.find() || !scene.hasClients()) {
            return Optional.empty();
        }
        return scene.ask(terms -> scene.clients().sts().decoded(encoded.group(1), terms))
                .answer()
                .flatMap(Refusals::parsed);
    }

    private static Optional<Denial> parsed(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            JsonObject context = json.getAsJsonObject("context");
            return Optional.of(
                    new Denial(
                            context.get("action").getAsString(),
                            context.get("resource").getAsString(),
                            json.has("explicitDeny") && json.get("explicitDeny").getAsBoolean()));
        } catch (JsonParseException | IllegalStateException | NullPointerException _) {
            return Optional.empty();
        }
    }

    private static Optional<Denial> plain(String message) {
        Matcher plain = PLAIN.matcher(message);
        return plain.find()
                ? Optional.of(
                        new Denial(
                                plain.group(1),
                                plain.group(2),
                                message.contains("with an explicit deny")))
                : Optional.empty();
    }
}
