"""Runs the questions on the tables in a folder, and prints a JSON object for each result."""

import datetime
import decimal
import glob
import json
import os
import re
import sys

engine, tables, queries = sys.argv[1:4]


def duckdb():
    import duckdb

    connection = duckdb.connect()
    connection.execute("SET enable_progress_bar = false")  # after two seconds, it would appear among the results
    return lambda sql: connection.execute(sql).fetchall()


def clickhouse():
    from chdb import session

    database = session.Session()
    database.query("CREATE DATABASE kscope")
    database.query("USE kscope")
    read = lambda sql: str(database.query(sql, "JSONCompactEachRow")).splitlines()
    return lambda sql: [json.loads(line) for line in read(sql) if line]


def value(v):
    if isinstance(v, datetime.datetime):
        return v.strftime("%Y-%m-%d %H:%M:%S")
    if isinstance(v, str) and re.fullmatch(r"[\d-]{10} [\d:]{8}\.\d{6}", v):  # a time in ClickHouse
        return v[:19]
    if isinstance(v, (decimal.Decimal, float)):
        return float(v)
    return v


def read(name):
    with open(name) as file:
        return [s for s in file.read().split(";\n") if s.strip()]


run = {"duckdb": duckdb, "clickhouse": clickhouse, "clickhouse-tables": clickhouse}[engine]()
os.chdir(tables)
for statement in read(f"{queries}/views/{engine}.sql"):
    run(statement)
if engine == "clickhouse-tables":
    for statement in read(f"{queries}/views/clickhouse-import.sql"):
        run(statement)
for name in sorted(glob.glob(f"{queries}/*.sql")):
    (statement,) = read(name)
    rows = [[value(v) for v in row] for row in run(statement)]
    print(json.dumps({"question": os.path.basename(name)[: -len(".sql")], "rows": rows}), flush=True)
