package org.pgwatchdog.replication;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pgwatchdog.database.Upstream;
import org.pgwatchdog.replication.rules.Report;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.slots.SlotPolicy;
import org.pgwatchdog.replication.step.StepFailure;
import org.pgwatchdog.session.Credential;
import org.pgwatchdog.session.LoginTarget;
import org.pgwatchdog.session.PoolPassword;

/// Which databases there are, and how they log in at each other.
///
/// @param user `replication_user`
/// @param options `replication_options`: more words for `primary_conninfo`
/// @param slotLimit `replication_slot_limit` in bytes
/// @param autoCopy `replication_auto_copy`
/// @param slotPolicy only for the modules of pgwatchdog
@SuppressWarnings("exports")
public record ReplicationPlan(
        List<Member> members,
        String user,
        PoolPassword password,
        String options,
        long slotLimit,
        boolean autoCopy,
        SlotPolicy slotPolicy) {
    /// The database in which everything is asked, and in which the user needs its rights.
    /// Only for pgwatchdog's own modules.
    public static final String DATABASE = "postgres";

    /// A source that vanishes ends a connection after half a minute, not after the kernel's two hours.
    private static final String LIMITS =
            "connect_timeout=5 keepalives_idle=15 keepalives_interval=5 keepalives_count=3";

    /// One backend.
    ///
    /// @param name its `application_name`
    public record Member(int backend, String host, int port, String name) {}

    public ReplicationPlan {
        members = List.copyOf(members);
    }

    /// A plan with slots only on the primary, and only for the backends.
    public ReplicationPlan(
            List<Member> members,
            String user,
            PoolPassword password,
            String options,
            long slotLimit,
            boolean autoCopy) {
        this(members, user, password, options, slotLimit, autoCopy, SlotPolicy.DEFAULT);
    }

    Member member(int backend) throws StepFailure {
        return members.stream()
                .filter(one -> one.backend() == backend)
                .findFirst()
                .orElseThrow(() -> StepFailure.of("backend " + backend + " is not configured"));
    }

    List<Integer> backends() {
        return members.stream().map(Member::backend).toList();
    }

    Map<Integer, String> names() {
        return members.stream().collect(Collectors.toMap(Member::backend, Member::name));
    }

    /// The backend with this `application_name`; negative if there is none.
    /// Only for pgwatchdog's own modules.
    public int backendNamed(String name) {
        return members.stream()
                .filter(one -> one.name().equalsIgnoreCase(name))
                .mapToInt(Member::backend)
                .findFirst()
                .orElse(-1);
    }

    /// The `primary_conninfo` of a standby of that source, without its password.
    private String conninfo(Member standby, Member source) {
        return String.join(
                        " ",
                        "host=" + Upstream.quoted(source.host()),
                        "port=" + source.port(),
                        "user=" + Upstream.quoted(user),
                        "application_name=" + Upstream.quoted(standby.name()),
                        LIMITS,
                        options)
                .strip();
    }

    /// The backend that a `primary_conninfo` names.
    /// Only for pgwatchdog's own modules.
    public int sourceOf(String conninfo) {
        if (conninfo.isBlank()) {
            return Report.Receiver.NOBODY;
        }
        String host = values(conninfo, "host").findFirst().orElse("");
        String port = values(conninfo, "port").findFirst().orElse("5432");
        return members.stream()
                .filter(one ->
                        one.host().equalsIgnoreCase(host)
                                && Integer.toString(one.port()).equals(port))
                .mapToInt(Member::backend)
                .findFirst()
                .orElse(Report.Receiver.STRANGER);
    }

    /// The value of a parameter in `replication_options`, or an empty text. As in libpq, the last one counts.
    String option(String key) {
        return values(options, key).reduce("", (_, later) -> later);
    }

    private static Stream<String> values(String conninfo, String key) {
        return Pattern.compile("(?:^|\\s)" + key + "\\s*=\\s*(?:'([^']*)'|(\\S+))")
                .matcher(conninfo)
                .results()
                .map(found -> found.group(1) == null ? found.group(2) : found.group(1));
    }

    /// An ordinary login of `replication_user` to that backend.
    /// Only for pgwatchdog's own modules.
    public LoginTarget login(Member member, String applicationName) {
        return new LoginTarget(
                member.host(), member.port(), DATABASE, user, password, applicationName);
    }

    /// How a standby reaches that source.
    ///
    /// @param slot empty for none
    Upstream upstream(Member standby, Member source, String slot) throws StepFailure {
        try {
            String clear =
                    password.resolve(user) instanceof Credential.Clear(String text) ? text : "";
            return new Upstream(conninfo(standby, source), slot, clear);
        } catch (IOException e) {
            throw new StepFailure(
                    Trouble.Code.LOGIN_REFUSED,
                    String.valueOf(e.getMessage()),
                    "correct replication_password");
        }
    }
}
