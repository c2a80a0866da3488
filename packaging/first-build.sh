# Sourced, not run: how ./pgwatchdog builds the program of the source tree in $home with the JDK in $jdk, while it says
# what takes time. POSIX sh.

# Builds the program. Whoever starts a second one meanwhile waits for the first.
build_program() {
    target="$home/daemon/target"
    mkdir -p "$target" 2>/dev/null && [ -w "$target" ] \
        || fail "cannot build in $home: $(id -un) has no write permission there; use your own copy of the source tree"
    command -v mvn >/dev/null 2>&1 || fail "Maven is missing; install it: $(maven_advice)"
    log="$target/build.log"
    {
        command -v flock >/dev/null 2>&1 && ! flock -n 9 && echo "pgwatchdog: another build is in progress; waiting ..." >&2 \
            && flock 9
        if is_stale; then
            echo "pgwatchdog: building it first: this takes about half a minute, plus the time for any Maven downloads" >&2
            rm -f "$log"
            : >"$log"
            report_build 9>&- &
            reporter=$!
            built=yes
            run_maven >"$log" 2>&1 9>&- || built=no
            kill "$reporter" 2>/dev/null || true
            [ ! -t 2 ] || printf '\r\033[K' >&2
            [ "$built" = yes ] || fail "$(explain_build)"
            touch "$jar"
        fi
    } 9>"$target/build.lock"
}

run_maven() (
    short_maven
    # Maven's directory is in the home that the user database names, whatever HOME says. Some users have none.
    own=$(getent passwd "$(id -u)" 2>/dev/null | cut -d: -f6) || own=''
    if [ -z "$own" ] || ! { [ -w "$own/.m2" ] || { [ ! -e "$own/.m2" ] && [ -w "$own" ]; }; }; then
        set -- "-Dmaven.repo.local=$home/target/maven-repository"
        case $MAVEN_OPTS in
            *maven.repo.local*) shift ;;
        esac
    fi
    cd "$home" && JAVA_HOME="$jdk" PATH="$jdk/bin:$PATH" \
        mvn -B -Dstyle.color=never -T 2 -Pprogram -pl tools -am "$@" package
)

# Says every few seconds what Maven is at, until it is killed or this script is gone.
report_build() {
    seconds=0
    while sleep 3 >/dev/null 2>&1 && kill -0 "$$" 2>/dev/null; do
        seconds=$((seconds + 3))
        files=$(grep -c 'Downloaded from ' "$log") || files=''
        module=$(sed -n 's/^\[INFO\] Building pgwatchdog: \([^ ]*\).*/\1/p' "$log" | tail -n 1)
        line="pgwatchdog: building, $seconds s${files:+, $files files downloaded}${module:+, at $module}"
        if [ -t 2 ]; then
            printf '\r\033[K%s' "$line" >&2
        elif [ $((seconds % 6)) -eq 0 ]; then
            echo "$line" >&2
        fi
    done
}

# Prints why the build failed, as far as its log says it.
explain_build() {
    if grep -q 'No space left on device' "$log"; then
        echo "the build failed: no space is left on a disk; $(df -hP "$home" | awk 'END { print $4 " are free on " $6 }')"
    elif grep -q 'Permission denied' "$log"; then
        echo "the build failed: this user has no permission to read or write a file: $(grep -m 1 -oE '[^ ]* .Permission denied.' "$log")"
    elif grep -qE 'Could not transfer|Unknown host|Connection refused|Temporary failure in name' "$log"; then
        echo "Maven cannot download what the build needs; check the network, or configure a proxy in ~/.m2/settings.xml"
        grep -m 1 -oE 'Could not transfer artifact.*' "$log" | cut -c 1-300
    else
        echo "the build failed; the full log is in $log"
        grep -m 10 -E '^\[ERROR\]|^Error' "$log" || tail -n 10 "$log"
    fi
}
