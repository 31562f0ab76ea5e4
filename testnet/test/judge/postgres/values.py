"""Prints the raw types and bytes of queries' results, as text and binary. Each value is also sent
back as a parameter in the same format, and the server's copy of it is printed."""
import json
import sys

import psycopg

server = psycopg.connect(sys.argv[1], autocommit=True).pgconn


def ask(query, binary, values=(), oids=()):
    formats = [binary] * len(values)
    result = server.exec_params(query.encode(), values, oids, formats, binary)
    if result.error_message:
        raise RuntimeError(f"{query} {values}: {result.error_message.decode()}")
    columns = range(result.nfields)
    rows = [[result.get_value(row, at) for at in columns] for row in range(result.ntuples)]
    return [result.ftype(at) for at in columns], rows, result


def shown(rows, binary):
    show = bytes.hex if binary else bytes.decode
    return [[None if value is None else show(value) for value in row] for row in rows]


# An array of JSON arrives as an array of text.
casts = {199: "::json[]"}
answers = []
for query in json.load(sys.stdin):
    for binary in (0, 1):
        oids, rows, result = ask(query, binary)
        columns = [(result.fname(at).decode(), result.fsize(at), result.fmod(at)) for at in range(len(oids))]
        echo = "select " + ", ".join(f"${at + 1}{casts.get(oid, '')}" for at, oid in enumerate(oids))
        copies = [ask(echo, binary, row, oids)[1][0] for row in rows]
        # DuckDB's sums have a precision, and PostgreSQL's do not.
        columns = columns if query.startswith("select key") else [name for name, _, _ in columns]
        answers.append([query, oids, columns, shown(rows, binary), shown(copies, binary)])
json.dump(answers, sys.stdout)
