"""What an analyst does with psycopg 3, SQLAlchemy and pandas. Fails on a wrong answer."""
import sys
import threading
from datetime import datetime
from decimal import Decimal

import pandas
import psycopg
import sqlalchemy
from psycopg import errors

address = sys.argv[1]

with psycopg.connect(address) as connection:
    # psycopg prepares a statement from its sixth execution on.
    for turn in range(10):
        row = connection.execute(
            "select total, placed from orders where customer = %s and total > %s and placed > %s",
            ["grace", Decimal(turn), datetime(2020, 1, 1)],
            binary=turn % 2 == 1,
        ).fetchall()
        assert row == [(Decimal("19.99"), datetime(2030, 1, 3, 9))], row
    query = "select count(*) from orders where customer = any(%s) limit %s"
    assert connection.execute(query, [["ada", "nobody"], 5]).fetchall() == [(2,)]
    with connection.cursor("pages") as cursor:
        cursor.itersize = 2
        cursor.execute("select key from orders where total < %s order by key", [100])
        assert [key for (key,) in cursor] == ["/orders/1", "/orders/2", "/orders/3"]
    for query, error in [
        ("delete from orders", errors.ReadOnlySqlTransaction),
        ("with o as (select 1) delete from orders", errors.ReadOnlySqlTransaction),
        ("select * from salaries", errors.InsufficientPrivilege),
        ("select * from nothing_here", errors.UndefinedTable),
        ("select missing from orders", errors.UndefinedColumn),
        ("select customer::int from orders", errors.InvalidTextRepresentation),
        ("selct 1", errors.SyntaxError),
    ]:
        try:
            with connection.transaction():
                connection.execute(query)
            raise AssertionError(query)
        except error:
            pass

    # A cancel request that arrives before its query does nothing, so it is repeated.
    ended = threading.Event()

    def cancel():
        while not ended.wait(0.2):
            connection.cancel_safe()

    canceller = threading.Thread(target=cancel)
    canceller.start()
    try:
        connection.execute("select sum(hash(range)) from range(10000000000000)")
        raise AssertionError("not cancelled")
    except errors.QueryCanceled as error:
        assert "user request" in str(error), error
    finally:
        ended.set()
        canceller.join()
    connection.rollback()

engine = sqlalchemy.create_engine("postgresql+psycopg://", creator=lambda: psycopg.connect(address))
frame = pandas.read_sql("select customer, sum(total) as total from orders group by 1 order by 1", engine)
assert frame.values.tolist() == [["ada", 0.3], ["grace", 19.99]], frame
frame = pandas.read_sql_table("orders", engine)
assert list(frame.columns[:4]) == ["key", "customer", "total", "placed"] and len(frame) == 3, frame
assert frame["placed"].max() == pandas.Timestamp("2030-01-03 09:00"), frame
assert sqlalchemy.inspect(engine).get_table_names() in (["orders", "samples"], ["samples", "orders"])
