package org.pgwatchdog.daemon.drift;

import org.pgwatchdog.core.effect.NoticeLevel;
import org.pgwatchdog.daemon.status.NoticeLog;
import org.pgwatchdog.vip.drift.DriftNotice;
import org.pgwatchdog.vip.drift.Finding;

/// The event code and level of each notice about drift and readiness.
///
/// @param subject how events name the monitored address
record DriftLog(NoticeLog log, String subject) {
    static final String VIRTUAL_IP = "the virtual IP";

    void tell(DriftNotice notice) {
        String prefix = subject.equals(VIRTUAL_IP) ? "" : subject + ": ";
        log.tell(codeOf(notice), levelOf(notice), prefix + notice.text());
    }

    void notReady(String problem) {
        log.tell("VIP_NOT_READY", NoticeLevel.WARN, subject + " is not ready: " + problem);
    }

    void ready() {
        log.tell("VIP_READY", NoticeLevel.INFO, subject + " is ready to be assigned");
    }

    private static String codeOf(DriftNotice notice) {
        return switch (notice.topic()) {
            case DRIFT, WARNING -> "VIP_DRIFT";
            case REPAIRED -> "VIP_REPAIRED";
            case REPAIR_FAILED -> "VIP_REPAIR_FAILED";
            case CONTESTED -> "VIP_CONTESTED";
            case WARNING_OVER -> "VIP_DRIFT_OVER";
            case UNCHECKED -> "VIP_UNCHECKED";
            case CHECKED_AGAIN -> "VIP_CHECKED_AGAIN";
        };
    }

    private static NoticeLevel levelOf(DriftNotice notice) {
        return switch (notice.topic()) {
            case DRIFT, WARNING, REPAIR_FAILED -> NoticeLevel.WARN;
            case CONTESTED -> NoticeLevel.ERROR;
            case UNCHECKED ->
                    notice.finding().code() < Finding.WARNING
                            ? NoticeLevel.ERROR
                            : NoticeLevel.WARN;
            case REPAIRED, WARNING_OVER, CHECKED_AGAIN -> NoticeLevel.INFO;
        };
    }
}
