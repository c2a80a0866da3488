package org.pgwatchdog.awsstandin.api;

import java.util.function.Consumer;
import org.pgwatchdog.awsstandin.http.ApiAnswer;
import org.pgwatchdog.awsstandin.world.Refusal;

/// The error format of STS, IAM and Route 53.
public final class RestErrors {
    private RestErrors() {}

    public static ApiAnswer answer(Refusal refusal, String namespace, String requestId) {
        String type = refusal.status() < 500 ? "Sender" : "Receiver";
        Consumer<Xml> content =
                xml ->
                        xml.element("Error", error -> error.leaf("Type", type).refusal(refusal))
                                .leaf("RequestId", requestId);
        return ApiAnswer.xml(refusal.status(), Xml.document("ErrorResponse", namespace, content));
    }
}
