package org.pgwatchdog.replication.fitness;

import static org.pgwatchdog.replication.fitness.Suitability.FIT;
import static org.pgwatchdog.replication.fitness.Suitability.LESS_SUITABLE;
import static org.pgwatchdog.replication.fitness.Suitability.UNFIT;
import static org.pgwatchdog.replication.rules.HostFinding.Result.FAILS;
import static org.pgwatchdog.replication.rules.HostFinding.Result.UNCHECKED;
import static org.pgwatchdog.replication.rules.HostFinding.Result.WARNS;
import static org.pgwatchdog.replication.rules.HostFinding.Step.ADMIT;
import static org.pgwatchdog.replication.rules.HostFinding.Step.BOOT;
import static org.pgwatchdog.replication.rules.HostFinding.Step.FOLLOW;
import static org.pgwatchdog.replication.rules.HostFinding.Step.LEAD;
import static org.pgwatchdog.replication.rules.HostFinding.Step.PROMOTE;
import static org.pgwatchdog.replication.rules.HostFinding.Step.REPLICATE;
import static org.pgwatchdog.replication.rules.HostFinding.Step.SERVE;
import static org.pgwatchdog.replication.rules.HostFinding.Step.STORE;

import java.util.stream.Stream;
import org.pgwatchdog.replication.rules.HostFinding;
import org.pgwatchdog.replication.rules.HostFinding.Result;
import org.pgwatchdog.replication.rules.HostFinding.Step;
import org.pgwatchdog.replication.rules.Trouble;
import org.pgwatchdog.replication.rules.Trouble.Code;

/// The problems that a node can find. Each kind states what it means for the leader, the primary and a synchronous standby, in
/// this order. [ClusterFitness] applies these effects.
///
/// The names are sent to other nodes, so they must not change. A node that does not know a kind uses its step, result and code.
public enum FindingKind {
    /// Pgpool-II does not run.
    POOL_STOPPED(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// Pgpool-II runs and has idle processes, but accepts no client until it is restarted.
    POOL_BROKEN(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// The node must not lead, for example because it cannot reach the trusted servers.
    STANDS_ASIDE(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// The node could not assign the virtual IP.
    VIP_UNASSIGNABLE(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// The network would not deliver the packets for the virtual IP to this host.
    VIP_BLOCKED(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// The same for the primary address.
    PRIMARY_ADDRESS_BLOCKED(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// The host has the primary, and its attempts to assign the primary address fail.
    PRIMARY_ADDRESS_FAILED(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// The access rules of the current primary reject this host, and therefore the clients of its Pgpool-II.
    PRIMARY_REFUSES_POOL(UNFIT, FIT, FIT, SERVE, FAILS, Code.LOGIN_REFUSED),
    /// AWS will stop, reboot or terminate the host within minutes.
    HOST_ENDING(UNFIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// The node cannot store its votes and the cluster record.
    STATE_UNWRITABLE(LESS_SUITABLE, LESS_SUITABLE, FIT, STORE, FAILS, Code.CANNOT_STORE),
    /// The node cannot use the witness store, so it has no quorum without the other node.
    WITNESS_UNUSABLE(LESS_SUITABLE, FIT, FIT, STORE, FAILS, Code.CANNOT_STORE),
    /// This witness node does not check or cannot reach the backends, so it does not vote for their failover.
    WITNESS_ABSTAINS(FIT, FIT, FIT, STORE, FAILS, Code.CONFIGURATION_ERROR),
    /// Pgpool-II serves no client of the virtual IP.
    POOL_CANNOT_SERVE(UNFIT, LESS_SUITABLE, FIT, SERVE, FAILS, Code.CANNOT_SERVE),
    /// Pgpool-II refuses clients that the leader accepts.
    POOL_REFUSES_CLIENTS(UNFIT, LESS_SUITABLE, FIT, SERVE, FAILS, Code.LOGIN_REFUSED),
    /// The certificate of Pgpool-II has expired, or is not valid yet.
    POOL_CERTIFICATE_INVALID(UNFIT, LESS_SUITABLE, FIT, SERVE, FAILS, Code.CERTIFICATE_EXPIRY),
    /// Pgpool-II serves clients, but cannot be told of a new primary.
    PCP_FAILS(UNFIT, LESS_SUITABLE, FIT, SERVE, FAILS, Code.CANNOT_SERVE),
    /// Pgpool-II has not answered over PCP in time.
    PCP_TIMED_OUT(FIT, FIT, FIT, SERVE, UNCHECKED, Code.NOT_CHECKED),
    /// The backend is not in the configuration of Pgpool-II.
    POOL_LACKS_BACKEND(UNFIT, UNFIT, FIT, SERVE, FAILS, Code.CANNOT_SERVE),
    /// The backend refuses a login without which Pgpool-II cannot use it.
    BACKEND_REFUSES_POOL(UNFIT, UNFIT, FIT, SERVE, FAILS, Code.LOGIN_REFUSED),
    /// The backend refuses a login of Pgpool-II on which clients do not depend.
    CHECK_LOGIN_REFUSED(FIT, FIT, FIT, SERVE, WARNS, Code.LOGIN_REFUSED),
    /// The node could not assign the primary address.
    PRIMARY_ADDRESS_UNASSIGNABLE(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// As the primary, the server would refuse writes or standbys.
    SERVER_CANNOT_SERVE(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// The server streams while a base backup replaces it, and accepts no step of a failover.
    BEING_REBUILT(FIT, UNFIT, UNFIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// A configuration error makes the server ignore reloads, so a failover cannot stop its WAL receiver.
    IGNORES_RELOADS(FIT, LESS_SUITABLE, UNFIT, BOOT, WARNS, Code.CONFIGURATION_ERROR),
    /// The standby runs with a recovery target, so it can confirm commits that it replays only after a restart.
    RECOVERY_TARGET(FIT, LESS_SUITABLE, UNFIT, PROMOTE, WARNS, Code.RECOVERY_TARGET),
    /// The standby's replay has stopped at damaged WAL.
    WAL_DAMAGED(FIT, UNFIT, UNFIT, PROMOTE, FAILS, Code.WAL_DAMAGED),
    /// There is too little space for the WAL or a tablespace, so the server can stop at any moment.
    VOLUME_FULL(FIT, UNFIT, UNFIT, PROMOTE, FAILS, Code.DISK_FULL),
    /// The volume of the data directory is full, so a failover cannot stop the WAL receiver.
    DISK_FULL(FIT, UNFIT, UNFIT, PROMOTE, FAILS, Code.DISK_FULL),
    /// A directory of the server is not writable, or `postgresql.auto.conf` cannot be read and therefore not be changed.
    DISK_BROKEN(FIT, UNFIT, UNFIT, PROMOTE, FAILS, Code.DISK_BROKEN),
    /// On this host, a base backup would fail, or the standby would not start or not accept connections.
    STANDBY_WOULD_FAIL(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.HOST_DIFFERS),
    /// The host lacks an extension that the primary uses.
    SOFTWARE_MISSING(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.HOST_DIFFERS),
    /// The access rules or the software differ from those of the primary.
    HOST_DIFFERS(FIT, LESS_SUITABLE, FIT, PROMOTE, WARNS, Code.HOST_DIFFERS),
    /// A parameter of PostgreSQL differs from that of the primary.
    SETTINGS_DIFFER(FIT, LESS_SUITABLE, FIT, PROMOTE, WARNS, Code.SETTINGS_DIFFER),
    /// The server lacks a change that `database set`, `reset` or `apply-rules` has made.
    CONFIGURATION_MISSED(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CONFIGURATION_MISSED),
    /// Such a change was edited later. The comparison with the primary shows whether that matters.
    CONFIGURATION_EDITED(FIT, FIT, FIT, PROMOTE, WARNS, Code.CONFIGURATION_EDITED),
    /// The server refuses clients that the primary accepts.
    SERVER_REFUSES_CLIENTS(FIT, UNFIT, FIT, ADMIT, FAILS, Code.LOGIN_REFUSED),
    /// Pgpool-II would reject the certificate of the server.
    SERVER_CERTIFICATE_INVALID(FIT, UNFIT, FIT, ADMIT, FAILS, Code.CERTIFICATE_EXPIRY),
    /// The backend refuses the replication login of this host.
    REPLICATION_REFUSED(FIT, UNFIT, FIT, FOLLOW, FAILS, Code.LOGIN_REFUSED),
    /// The backend has more WAL than the primary. Only the rules for data safety may act on this.
    STANDBY_AHEAD(FIT, FIT, FIT, REPLICATE, FAILS, Code.AHEAD_OF_PRIMARY),
    /// A configuration error would keep PostgreSQL or pgwatchdog from starting again.
    WOULD_NOT_RESTART(FIT, LESS_SUITABLE, FIT, BOOT, WARNS, Code.CONFIGURATION_ERROR),
    /// The server's Unix socket has been removed, so a new session of its node lacks the privileges of a superuser.
    SOCKET_MISSING(FIT, LESS_SUITABLE, FIT, PROMOTE, WARNS, Code.CONFIGURATION_ERROR),
    /// A parameter of pgwatchdog differs from the cluster's, so that the node would not assign the virtual IP as clients expect.
    VIP_PARAMETER_DIFFERS(UNFIT, FIT, FIT, LEAD, FAILS, Code.CANNOT_LEAD),
    /// The same for the primary address.
    PRIMARY_ADDRESS_PARAMETER_DIFFERS(FIT, UNFIT, FIT, PROMOTE, FAILS, Code.CANNOT_SERVE),
    /// A parameter for fencing or synchronous replication differs from the cluster's.
    SAFETY_PARAMETER_DIFFERS(FIT, LESS_SUITABLE, FIT, PROMOTE, WARNS, Code.HOST_DIFFERS),
    /// Another cluster-wide parameter of pgwatchdog differs.
    PARAMETER_DIFFERS(FIT, FIT, FIT, LEAD, WARNS, Code.HOST_DIFFERS),
    /// The files of pgwatchdog or Pgpool-II lack a change that `pgwatchdog config` or `access` has made. The comparisons with the other
    /// nodes show whether that matters.
    SERVICE_CHANGE_MISSED(FIT, FIT, FIT, BOOT, WARNS, Code.CONFIGURATION_MISSED),
    /// They have had that change, and differ from it now.
    SERVICE_CHANGE_EDITED(FIT, FIT, FIT, BOOT, WARNS, Code.CONFIGURATION_EDITED),
    /// pgwatchdog or Pgpool-II uses a value in its files only after a restart.
    SERVICE_RESTART_PENDING(FIT, FIT, FIT, BOOT, WARNS, Code.PENDING_RESTART),
    /// A unit does not start at boot.
    NOT_ENABLED(FIT, FIT, FIT, BOOT, WARNS, Code.NOT_ENABLED),
    /// A certificate expires soon, or has expired but is not verified.
    CERTIFICATE_EXPIRES(FIT, FIT, FIT, SERVE, WARNS, Code.CERTIFICATE_EXPIRY),
    /// The password of a role expires soon or has expired.
    ROLE_EXPIRES(FIT, FIT, FIT, FOLLOW, WARNS, Code.ROLE_EXPIRY),
    /// The server lacks a setting, an access rule or a privilege that `setup` would add. The roles depend on the findings about
    /// the consequences, such as [#REPLICATION_REFUSED], because a rule does not show whether a login works.
    PREREQUISITE_MISSING(FIT, FIT, FIT, FOLLOW, FAILS, Code.CONFIGURATION_ERROR),
    /// Such a setting is in the files, and only awaits a restart.
    PREREQUISITE_PENDING(FIT, FIT, FIT, FOLLOW, WARNS, Code.PENDING_RESTART),
    /// The server lacks a setting that replication does not require.
    SETTING_RECOMMENDED(FIT, FIT, FIT, PROMOTE, WARNS, Code.CONFIGURATION_ERROR),
    /// A check has run out of time.
    TIMED_OUT(FIT, FIT, FIT, PROMOTE, UNCHECKED, Code.NOT_CHECKED),
    /// A check has no result, or its meaning is unknown to this release.
    INCONCLUSIVE(FIT, FIT, FIT, PROMOTE, UNCHECKED, Code.NOT_CHECKED);

    private final Suitability leader;
    private final Suitability primary;
    private final Suitability synchronousStandby;
    private final Step step;
    private final Result result;
    private final Code code;

    FindingKind(
            Suitability leader,
            Suitability primary,
            Suitability synchronousStandby,
            Step step,
            Result result,
            Code code) {
        this.leader = leader;
        this.primary = primary;
        this.synchronousStandby = synchronousStandby;
        this.step = step;
        this.result = result;
        this.code = code;
    }

    public Suitability asLeader() {
        return leader;
    }

    public Suitability asPrimary() {
        return primary;
    }

    public Suitability asSynchronousStandby() {
        return synchronousStandby;
    }

    /// Creates a finding about the local host and all its servers.
    ///
    /// @param cause names the node, because it is shown on other hosts
    public HostFinding onHost(String cause, String remedy) {
        return onBackend(HostFinding.ANY, cause, remedy);
    }

    /// Creates a finding about one backend, which can be on another host.
    public HostFinding onBackend(int backend, String cause, String remedy) {
        return new HostFinding(step, result, backend, new Trouble(code, cause, remedy), this, null);
    }

    /// Returns the closest kind for a finding of another release.
    public static FindingKind closestTo(Step step, Result result, int backend, Code code) {
        if (result != FAILS) {
            return Stream.of(HOST_DIFFERS, SETTINGS_DIFFER, WOULD_NOT_RESTART)
                    .filter(kind -> kind.result == result && kind.code == code)
                    .findFirst()
                    .orElse(INCONCLUSIVE);
        }
        return switch (step) {
            case REPLICATE -> STANDBY_AHEAD;
            case LEAD -> STANDS_ASIDE;
            case STORE -> STATE_UNWRITABLE;
            case PROMOTE ->
                    switch (code) {
                        case DISK_FULL -> DISK_FULL;
                        case DISK_BROKEN -> DISK_BROKEN;
                        default -> SERVER_CANNOT_SERVE;
                    };
            case ADMIT -> SERVER_REFUSES_CLIENTS;
            case FOLLOW -> REPLICATION_REFUSED;
            case SERVE -> backend == HostFinding.ANY ? POOL_CANNOT_SERVE : BACKEND_REFUSES_POOL;
            case BOOT -> code == Code.NOT_ENABLED ? NOT_ENABLED : WOULD_NOT_RESTART;
        };
    }
}
