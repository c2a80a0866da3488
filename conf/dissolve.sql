-- Removes what pgwatchdog has added to a PostgreSQL server: its synchronous standbys, replication slots and roles.
-- Run it with psql as a superuser on the server that remains, after pgwatchdog has been stopped on all hosts.
-- It can be repeated. See docs/operate/dissolve.md.
\set ON_ERROR_STOP on
SET synchronous_commit = local;
SET statement_timeout = 0;

DO $$ BEGIN
    IF pg_is_in_recovery() THEN
        RAISE 'this server is a standby; run this file on the primary';
    END IF;
END $$;

ALTER SYSTEM RESET synchronous_standby_names;
ALTER SYSTEM RESET primary_conninfo;
ALTER SYSTEM RESET primary_slot_name;
SELECT 'ALTER SYSTEM RESET ' || name FROM pg_settings WHERE name = 'synchronized_standby_slots' \gexec
SELECT pg_reload_conf() AS reloaded;

CREATE TEMP VIEW cluster_roles AS
    SELECT rolname FROM pg_roles WHERE rolname ~ '^pgwatchdog(_check_[0-9a-f]{6})?$';

-- A standby that still runs would otherwise occupy its slot again.
SELECT format('ALTER ROLE %I NOLOGIN', rolname) FROM cluster_roles \gexec
SELECT count(pg_terminate_backend(pid)) AS terminated FROM pg_stat_activity WHERE usename IN (TABLE cluster_roles);
SELECT pg_sleep(1) AS waited;
SELECT count(pg_drop_replication_slot(slot_name)) AS dropped_slots FROM pg_replication_slots WHERE slot_name ~ '^pgwatchdog_[0-9]+$';

SELECT format('DROP OWNED BY %I', rolname), format('DROP ROLE %I', rolname) FROM cluster_roles \gexec
