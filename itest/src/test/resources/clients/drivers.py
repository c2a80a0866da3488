"""Tries the features of psycopg 3 and asyncpg as the user app.

Usage: drivers.py HOST PORT. It prints one line for each feature: its name, a colon, and "ok" or the error.
"""

import asyncio
import io
import sys
import threading
import time

import asyncpg
import psycopg

HOST, PORT = sys.argv[1], int(sys.argv[2])
LIMIT = 20
TABLE = "CREATE TEMPORARY TABLE tried (n int)"


def connect():
    return psycopg.connect(
        host=HOST, port=PORT, user="app", password="secret", dbname="postgres",
        sslmode="require", connect_timeout=LIMIT, autocommit=True)


def psycopg_prepared_writes():
    with connect() as session, session.transaction():
        session.execute(TABLE)
        for n in range(3):
            session.execute("INSERT INTO tried VALUES (%s)", [n], prepare=True)
        assert session.execute("SELECT sum(n) FROM tried").fetchone() == (3,)


def psycopg_copy():
    with connect() as session:
        session.execute(TABLE)
        with session.cursor().copy("COPY tried FROM STDIN") as copy:
            copy.write("1\n2\n")
        with session.cursor().copy("COPY tried TO STDOUT") as copy:
            assert b"".join(copy) == b"1\n2\n"


def psycopg_server_cursor():
    with connect() as session, session.transaction(), session.cursor("named") as cursor:
        cursor.execute("SELECT generate_series(1, %s::int)", [5])
        assert cursor.fetchmany(2) == [(1,), (2,)]


def psycopg_cancel():
    with connect() as session:
        running = threading.Event()
        running.set()

        # A request that arrives before the statement has no effect, so it is repeated.
        def cancel():
            while running.is_set():
                time.sleep(0.5)
                session.cancel()

        thread = threading.Thread(target=cancel)
        thread.start()
        try:
            session.execute(f"SELECT pg_sleep({LIMIT})")
            raise AssertionError("the statement was not canceled")
        except psycopg.errors.QueryCanceled:
            pass
        finally:
            running.clear()
            thread.join()


async def open_session():
    return await asyncpg.connect(
        host=HOST, port=PORT, user="app", password="secret", database="postgres", ssl="require", timeout=LIMIT)


async def asyncpg_prepared_writes(session):
    async with session.transaction():
        await session.execute(TABLE)
        await session.executemany("INSERT INTO tried VALUES ($1)", [(1,), (2,)])
        assert await session.fetchval("SELECT sum(n) FROM tried WHERE n > $1", 0) == 3


async def asyncpg_copy(session):
    await session.execute(TABLE)
    await session.copy_records_to_table("tried", records=[(1,), (2,)])
    copied = io.BytesIO()
    await session.copy_from_table("tried", output=copied)
    assert copied.getvalue() == b"1\n2\n"


async def asyncpg_cursor(session):
    async with session.transaction():
        cursor = session.cursor("SELECT generate_series(1, $1::int)", 5, prefetch=2)
        assert [row[0] async for row in cursor] == [1, 2, 3, 4, 5]


async def asyncpg_listen(session):
    received = asyncio.Queue()
    await session.add_listener("news", lambda *event: received.put_nowait(event[-1]))
    with connect() as other:
        other.execute("NOTIFY news, 'hello'")
    assert await received.get() == "hello"


async def with_session(feature):
    session = await open_session()
    try:
        await asyncio.wait_for(feature(session), LIMIT)
    finally:
        session.terminate()


def report(feature):
    try:
        if asyncio.iscoroutinefunction(feature):
            asyncio.run(with_session(feature))
        else:
            feature()
        result = "ok"
    except Exception as error:
        result = " ".join(repr(error).split())
    print(f"{feature.__name__}: {result}", flush=True)


for one in (psycopg_prepared_writes, psycopg_copy, psycopg_server_cursor, psycopg_cancel,
            asyncpg_prepared_writes, asyncpg_copy, asyncpg_cursor, asyncpg_listen):
    report(one)
