# shellcheck shell=bash
# Sourced before the commands of the manual are typed. On a busy machine the checks of doctor can exceed their time limits, so
# doctor is repeated until none of them is undecided.
pgwatchdog() {
    if [ "${1:-}" != doctor ]; then
        command pgwatchdog "$@"
        return
    fi
    local report code
    for _ in 1 2 3 4 5 6 7 8; do
        code=0
        report=$(command pgwatchdog "$@" 2>&1) || code=$?
        case $report in
            *'The result is incomplete'* | *'"undecided":true'*) sleep 3 ;;
            *) break ;;
        esac
    done
    printf '%s\n' "$report"
    return "$code"
}
