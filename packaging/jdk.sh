# Sourced, not run: finds the JDK 25 that builds and runs pgwatchdog from its source tree. POSIX sh.

# Sets jdk to the home of a JDK 25: JAVA_HOME, then the usual places, then the java on PATH. Reads the release
# file: no JVM is started. Fails with jdk_problem, one line that says what to install.
find_jdk() {
    jdk_runtime=''
    on_path=$(readlink -f "$(command -v java 2>/dev/null)" 2>/dev/null) || on_path=''
    for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/*25* /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* \
            "${HOME:-/}"/.sdkman/candidates/java/25* "${on_path%/bin/java}"; do
        [ -x "$jdk/bin/java" ] && grep -q '^JAVA_VERSION="25[."]' "$jdk/release" 2>/dev/null || continue
        [ ! -x "$jdk/bin/javac" ] || return 0
        jdk_runtime=${jdk_runtime:-$jdk}
    done
    jdk=''
    jdk_problem="no JDK 25 found"
    [ -z "$jdk_runtime" ] || jdk_problem="$jdk_runtime can run Java programs but not build them (no javac)"
    jdk_problem="$jdk_problem; $(jdk_advice), or set JAVA_HOME to a JDK 25"
    return 1
}

# Whether jdk can make a runtime of its modules. Fails with jdk_problem.
jdk_links() {
    jdk_problem="$jdk has no jlink; set JAVA_HOME to a complete JDK 25"
    [ -x "$jdk/bin/jlink" ] || return 1
    # Red Hat and Amazon have them in a package of their own; some JDKs need none.
    jdk_problem="$jdk has no jmods; install that package too, such as java-25-openjdk-jmods"
    [ -d "$jdk/jmods" ] || LC_ALL=C "$jdk/bin/jlink" --help | grep -q 'run-time image enabled'
}

# Prints how to get a JDK 25 here.
jdk_advice() {
    if apt-cache show openjdk-25-jdk-headless >/dev/null 2>&1; then
        echo "install one: sudo apt-get install openjdk-25-jdk-headless"
    elif command -v dnf >/dev/null 2>&1 && grep -q '^ID="*amzn' /etc/os-release 2>/dev/null; then
        echo "install one: sudo dnf install java-25-amazon-corretto-devel"
    elif command -v dnf >/dev/null 2>&1; then
        echo "install one: sudo dnf install java-25-openjdk-devel"
    else
        echo "install one, for example Eclipse Temurin 25 (adoptium.net)"
    fi
}

# Prints how to get Maven here.
maven_advice() {
    if command -v dnf >/dev/null 2>&1; then
        echo "sudo dnf install maven"
    else
        echo "sudo apt-get install maven"
    fi
}

# Runs a Java program that is over before the optimising compiler would pay off.
short_java() {
    "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@"
}

# Sets MAVEN_OPTS likewise. The caller's own options come last, and win.
short_maven() {
    case ${MAVEN_OPTS:-} in
        *-Xm* | *GC* | *RAM*) room='' ;;
        # For what the compiler keeps, so that it is not collected and copied again and again.
        *) room='-XX:+UseSerialGC -Xms512m -Xmn384m -XX:MetaspaceSize=256m' ;;
    esac
    export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m $room ${MAVEN_OPTS:-}"
}
