# Filled in by packaging/build; the files come from a tree that it has put together.
Name: pgwatchdog
Version: @VERSION@
Release: 1
Summary: Highly available virtual IP and leader election for Pgpool-II
License: @LICENSE@
Requires: shadow-utils
Requires(pre): shadow-utils
Requires: iproute
Requires: iputils
Requires: diffutils
Recommends: sudo

# Nothing is compiled here, and the cache of classes fits the files as they are.
%global debug_package %{nil}
%global __os_install_post %{nil}
%define _build_id_links none
# Also for hosts with an old rpm (Amazon Linux 2).
%define _binary_payload @COMPRESSION@
%define _binary_filedigest_algorithm 8
%define _source_filedigest_algorithm 8
# The libraries of the runtime are its own business; what they need of the system is not.
%global __provides_exclude_from ^/usr/lib/pgwatchdog/.*$
%global __requires_exclude ^(@PRIVATE@)\\.so

%description
pgwatchdog runs beside each Pgpool-II, elects a leader, gives it the virtual IP
and moves both when the leader fails. It speaks the watchdog protocol of
Pgpool-II, so a cluster can mix pgwatchdog nodes and built-in watchdogs.

It includes its own Java runtime.

%install
cp -al @ROOT@/. %{buildroot}/

%files -f @FILES@

%pre
@STATE_CHECK@
@SERVICE@
state_is_readable || exit 1
# As the packages of PostgreSQL make it.
make_user /var/lib/pgsql --uid 26 --non-unique
exit 0

%post
@SERVICE@
make_state_directory
if [ "$1" -eq 1 ]; then
    say_how_to_start
fi
exit 0

%preun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl --no-reload disable --now @SERVICES@ || :
fi
exit 0

%postun
@SERVICE@
if [ "$1" -eq 0 ]; then
    free_postgresql
    [ ! -d /run/systemd/system ] || systemctl daemon-reload || :
    say_how_to_go_back
    say_what_postgresql_needs
fi
exit 0

%posttrans
@SERVICE@
if [ -d /run/systemd/system ]; then
    restart_service
fi
exit 0
