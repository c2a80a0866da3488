package org.pgwatchdog.awsstandin.sign;

import org.pgwatchdog.awsstandin.world.Refusal;

/// The refusals of a signature. EC2 and S3 have their own codes; the other services share theirs.
record SignatureRefusals(String service) {
    /// S3 treats a request without a signature as one of a stranger.
    Refusal missing() {
        return switch (service) {
            case "ec2" ->
                    Refusal.bad(
                            "MissingParameter",
                            "The request must contain the parameter AWSAccessKeyId");
            case "s3" -> forbidden("AccessDenied", "Access Denied");
            default ->
                    forbidden(
                            "MissingAuthenticationToken",
                            "Request is missing Authentication Token");
        };
    }

    Refusal unknownKey() {
        return switch (service) {
            case "ec2" -> notValidated();
            case "s3" ->
                    forbidden(
                            "InvalidAccessKeyId",
                            "The AWS Access Key Id you provided does not exist in our records.");
            default ->
                    forbidden(
                            "InvalidClientTokenId",
                            "The security token included in the request is invalid.");
        };
    }

    Refusal mismatch() {
        return service.equals("ec2")
                ? notValidated()
                : noMatch(
                        "The request signature we calculated does not match the signature you"
                                + " provided. Check your AWS Secret Access Key and signing method."
                                + " Consult the service documentation for details.");
    }

    /// Signed for a region that this endpoint is not in.
    Refusal wrongRegion(String region) {
        return switch (service) {
            case "ec2" -> notValidated();
            case "s3" ->
                    Refusal.bad(
                            "AuthorizationHeaderMalformed",
                            "The authorization header is malformed; the region '"
                                    + region
                                    + "' is wrong");
            default ->
                    noMatch("Credential should be scoped to a valid region, not '" + region + "'.");
        };
    }

    Refusal expiredToken() {
        return switch (service) {
            case "ec2" -> requestExpired();
            case "s3" -> Refusal.bad("ExpiredToken", "The provided token has expired.");
            default ->
                    forbidden(
                            "ExpiredToken",
                            "The security token included in the request is expired");
        };
    }

    /// Signed more than a quarter of an hour ago.
    Refusal tooOld(String date, String now) {
        return skewed("Signature expired: " + date + " is now earlier than " + now + " - 15 min.");
    }

    /// Signed more than a quarter of an hour ahead.
    Refusal inFuture(String date, String now) {
        return skewed(
                "Signature not yet current: "
                        + date
                        + " is still later than "
                        + now
                        + " + 15 min.");
    }

    private Refusal skewed(String how) {
        return switch (service) {
            case "ec2" -> requestExpired();
            case "s3" ->
                    forbidden(
                            "RequestTimeTooSkewed",
                            "The difference between the request time and the current time is too large.");
            default -> noMatch(how);
        };
    }

    /// EC2 gives the same answer for a wrong secret and for an unknown key.
    private static Refusal notValidated() {
        return new Refusal(
                401, "AuthFailure", "AWS was not able to validate the provided access credentials");
    }

    private static Refusal requestExpired() {
        return Refusal.bad("RequestExpired", "Request has expired.");
    }

    private static Refusal noMatch(String text) {
        return forbidden("SignatureDoesNotMatch", text);
    }

    private static Refusal forbidden(String code, String text) {
        return new Refusal(403, code, text);
    }
}
