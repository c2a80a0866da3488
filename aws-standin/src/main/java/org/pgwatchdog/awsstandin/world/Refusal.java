package org.pgwatchdog.awsstandin.world;

/// A refusal by AWS: the error code, the HTTP status and the text for the caller. Thrown by the rules, which leave the
/// world unchanged then. The called service turns it into XML.
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;

    public Refusal(int status, String code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    /// A refusal with status 400, which most of EC2's are.
    public static Refusal bad(String code, String message) {
        return new Refusal(400, code, message);
    }

    /// EC2's refusal of a value that is wrong or does not fit the world.
    public static Refusal invalidValue(String message) {
        return bad("InvalidParameterValue", message);
    }

    /// HTTP status.
    public int status() {
        return status;
    }

    /// The code that callers branch on, for example `InvalidRoute.NotFound`.
    public String code() {
        return code;
    }

    /// The text, never absent.
    public String text() {
        return String.valueOf(getMessage());
    }
}
