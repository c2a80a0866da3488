package org.pgwatchdog.tools.cli;

import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/// The valid formats of values on the command line. They are checked before any request to AWS.
enum ArgumentFormats {
    TABLE("rtb-[0-9a-f]{8,17}", "rtb-…"),
    VPC("vpc-[0-9a-f]{8,17}", "vpc-…"),
    INTERFACE("eni-[0-9a-f]{8,17}", "eni-…"),
    ALLOCATION("eipalloc-[0-9a-f]{8,17}", "eipalloc-…"),
    ZONE("Z[0-9A-Z]{5,31}", "the hosted zone's id, Z…"),
    RECORD(
            "(?=.{1,254}$)([A-Za-z0-9_-]{1,63}\\.)+[A-Za-z0-9-]{1,63}\\.?",
            "a full DNS name such as db.example.internal"),
    TAG("[^=,]{1,128}=[^,]{0,256}", "KEY=VALUE"),
    REGION("[a-z]{2,4}(-[a-z]+)+-[0-9]{1,2}", "a region such as us-east-1"),
    ROLE(
            "arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\x21-\\x7e]{1,512}",
            "arn:aws:iam::ACCOUNT:role/NAME"),
    KMS_KEY(
            "arn:aws[a-z-]*:kms:[a-z0-9-]{1,32}:[0-9]{12}:key/[A-Za-z0-9-]{1,64}",
            "arn:aws:kms:REGION:ACCOUNT:key/ID, and not an alias"),
    ACCOUNT("[0-9]{12}", "twelve digits"),
    AVAILABILITY_ZONE(
            "(?=.{1,64}$)[a-z][a-z0-9]+(-[a-z0-9]+)+",
            "a zone's name or id, such as us-east-1a or use1-az1"),
    DEVICE("[^\\s/]{1,15}", "a network device such as eth0"),
    IPV4("([0-9]{1,3}\\.){3}[0-9]{1,3}", "an IPv4 address"),
    ADDRESS(
            "([0-9]{1,3}\\.){3}[0-9]{1,3}|(?=.{2,45}$)[0-9a-fA-F.]*:[0-9a-fA-F.:]*",
            "an IPv4 or IPv6 address");

    private final Pattern pattern;
    private final String valid;

    ArgumentFormats(String regex, String valid) {
        this.pattern = Pattern.compile(regex);
        this.valid = valid;
    }

    /// Returns the value if it is valid.
    String check(String option, String value) throws BadConfiguration {
        if (!pattern.matcher(value).matches()) {
            throw bad(option, value, valid);
        }
        return value;
    }

    /// Parses an address literal if it is valid.
    InetAddress address(String option, String value) throws BadConfiguration {
        check(option, value);
        try {
            return InetAddress.ofLiteral(value);
        } catch (IllegalArgumentException _) {
            throw bad(option, value, valid);
        }
    }

    /// The value from the command line if there is one, or else the configured one. Only the former is checked here.
    String first(String option, Optional<String> given, Optional<String> configured)
            throws BadConfiguration {
        if (given.isPresent()) {
            return check(option, given.get());
        }
        if (configured.filter(text -> !text.isEmpty()).isPresent()) {
            return configured.get();
        }
        throw missing(option);
    }

    static BadConfiguration missing(String what) {
        return new BadConfiguration.Missing(
                "pgwatchdog: "
                        + what
                        + " is missing; specify it, or use -f FILE to read it from a configuration; see --help");
    }

    static BadConfiguration bad(String option, String value, String valid) {
        return new BadConfiguration(
                "pgwatchdog: " + option + " '" + value + "' is not valid; valid: " + valid);
    }
}
