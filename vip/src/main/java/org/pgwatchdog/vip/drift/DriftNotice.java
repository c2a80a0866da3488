package org.pgwatchdog.vip.drift;

/// A message about a monitor, to be reported once.
///
/// @param target the target to find out more about, if that is a network interface; may be empty
/// @param who what is known about the target; may be empty
public record DriftNotice(
        Topic topic, MonitorId monitor, Finding finding, String target, String who) {
    /// What the message reports.
    public enum Topic {
        /// The monitored item does not lead to this node, which holds the address.
        DRIFT,
        /// It leads to this node again.
        REPAIRED,
        /// A repair was refused; it will be tried again.
        REPAIR_FAILED,
        /// Somebody else changes it again and again; this node no longer repairs it.
        CONTESTED,
        /// It has been wrong for long, but this node does not repair it: it does not hold the address, or the kind
        /// cannot be repaired.
        WARNING,
        /// It is correct again after such a warning.
        WARNING_OVER,
        /// It cannot be checked.
        UNCHECKED,
        /// It can be checked again.
        CHECKED_AGAIN
    }

    static DriftNotice of(Topic topic, MonitorId monitor, Finding finding) {
        return new DriftNotice(topic, monitor, finding, "", "");
    }

    /// A message that a problem is over.
    static DriftNotice over(Topic topic, MonitorId monitor, String text) {
        return of(topic, monitor, new Finding(0, text, ""));
    }

    /// A copy with what was found out about the target.
    public DriftNotice naming(String found) {
        return new DriftNotice(topic, monitor, finding, target, found);
    }

    /// The message as one line.
    public String text() {
        return switch (topic) {
            case DRIFT, CONTESTED, WARNING -> finding.naming(who).text();
            case REPAIR_FAILED, UNCHECKED -> finding.text();
            case REPAIRED, WARNING_OVER, CHECKED_AGAIN -> finding.cause();
        };
    }
}
