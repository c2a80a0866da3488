# Part of the scripts of both packages: fails if this host has state that only a newer pgwatchdog can read.
state_is_readable() {
    for votes in /var/lib/pgwatchdog/pgwatchdog-*.votes; do
        [ -f "$votes" ] || continue
        form=$(sed -n '1s/^pgwatchdog-votes \([0-9]*\) .*/\1/p' "$votes")
        case $form in
            '' | *[!0-9]*) ;; # Damaged: the daemon says so, and starts without it.
            *)
                if [ "$form" -gt @VOTES_FORM@ ]; then
                    echo "pgwatchdog: $votes was written by a newer version (format $form), which this one cannot" >&2
                    echo "read. Keep that version, or stop the service and delete /var/lib/pgwatchdog first." >&2
                    return 1
                fi
                ;;
        esac
    done
}
