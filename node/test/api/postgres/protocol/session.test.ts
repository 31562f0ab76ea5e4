import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { postgresLimits as limits } from "#api/postgres";
import { int32, message } from "../../../../src/api/postgres/fields.ts";
import { aSession, bind, describing, execute, parse, query, startup, sync } from "./a-session.ts";

const tlsRequest = Buffer.concat([8, 80_877_103].map(int32));
const start = (bytes, options) => aSession({ isStarted: false, ...options }).send(bytes);
const all = "D 1 | D 2 | D 3 | C SELECT 3";

describe("the start of a PostgreSQL session", () => {
  it("reports its settings, with those of the client", () => {
    const options = String.raw`-c application_name=a\ b --statement-timeout=5s`;
    const replies = start(startup({ user: "ada", options, client_encoding: "utf-8" }));
    assert.match(replies, /^R \| K \| S application_name a b \| S client_encoding UTF8 .* Z I$/);
  });

  it("warns of another time zone, and refuses other settings that it cannot follow", () => {
    assert.match(start(startup({ user: "a", TimeZone: "Asia/Tokyo" })), /N 01000.*TimeZone UTC/);
    assert.equal(start(startup({ user: "a", client_encoding: "LATIN1" })), "R | E 0A000 | closed");
    assert.equal(start(startup({ user: "a", replication: "true" })), "R | E 42704 | closed");
    assert.equal(start(startup({ user: "a", options: "-x" })), "R | E 42601 | closed");
    assert.equal(start(startup({})), "E 28000 | closed");
  });

  it("offers version 3.0 to a newer client, and refuses an older one", () => {
    assert.match(start(startup({ user: "a", "_pq_.new": "1" }, (3 << 16) + 2)), /^v \| R .* Z I$/);
    assert.equal(start(startup({ user: "a" }, 2 << 16)), "E 0A000 | closed");
  });

  it("starts TLS once, if it has a certificate and no plain bytes follow", () => {
    assert.equal(start(tlsRequest), "N");
    const secure = aSession({ isStarted: false, hasTls: true });
    assert.equal(secure.send(tlsRequest), "S");
    assert.deepEqual(secure.asked, [{ kind: "startTls" }]);
    assert.equal(secure.send(tlsRequest), "E 0A000 | closed");
    const early = Buffer.concat([tlsRequest, startup({ user: "ada" })]);
    assert.equal(start(early, { hasTls: true }), "E 08P01 | closed");
  });

  it("refuses a long message by its length alone", () => {
    assert.equal(start(int32(limits.loginBytesMax + 1)), "E 08P01 | closed");
    assert.equal(start(Buffer.from("GET / HTTP/1.1\r\n")), "E 08P01 | closed");
    const long = [Buffer.from("Q"), int32(limits.messageBytesMax + 1)];
    assert.equal(aSession().send(...long), "E 08P01 | closed");
  });
});

describe("simple queries", () => {
  it("run in order up to the first error", () => {
    const replies = aSession().send(query("table t; select fail; table t"));
    assert.equal(replies, `T | ${all} | E 42P01 | Z I`);
  });

  it("are split only outside quotes and comments", () => {
    const session = aSession();
    const text = String.raw`select ';', e'\';', "a;", $x$;$$$x$ /* ; /* ; */ ; */ -- ;${"\n"}x`;
    session.send(query(`\uFEFF${text};\r\n`));
    assert.deepEqual(
      session.asked.map((one) => one.query.text),
      [text],
    );
  });

  for (const [text, replies] of Object.entries({
    "-- ping": "I",
    "SELECT 1": "T | D 1 | C SELECT 1",
    "select current_user": "T | D ada | C SELECT 1",
    "select pg_catalog.current_schema() as s": "T | D public | C SELECT 1",
    "show transaction isolation level": "T | D read committed | C SHOW",
    "set application_name = 'x'": "C SET | S application_name x",
    "set time zone 'utc'; reset all; discard all": "C SET | C RESET | C DISCARD ALL",
    "begin read only; commit": "C BEGIN | C COMMIT",
    rollback: "N 25P01 | C ROLLBACK",
    "set client_min_messages = error; rollback": "C SET | C ROLLBACK",
    "set time zone 'Asia/Tokyo'": "E 0A000",
    "set search_path = other": "E 0A000",
    "set work_mem = 1": "E 42704",
    "set session authorization root": "E 55P02",
    "savepoint a": "E 25P01",
    "commit please": "E 42601",
    "select /*": "E 42601",
    "table t limit $1": "E 42P02",
    "INSERT into t values (1)": "E 25006",
    "create table t (a int)": "E 25006",
    "copy t from stdin": "E 25006",
    "listen a": "E 0A000",
    "deallocate a": "E 26000",
    "fetch a": "E 34000",
  })) {
    it(`answer ${text} without an engine`, () => {
      const session = aSession();
      assert.equal(session.send(query(text)), `${replies} | Z I`);
      assert.deepEqual(session.asked, []);
    });
  }

  for (const [text, engine] of Object.entries({
    "select * from pg_class": "catalog",
    'select * from "information_schema".tables': "catalog",
    "select 'orders'::regclass": "catalog",
    "select current_setting('a'), 2": "catalog",
    "select pg_rating, version, 'pg_catalog.' from films": "records",
    "show tables": "records",
  })) {
    it(`give ${text} to the ${engine}`, () => {
      const session = aSession();
      session.send(query(text));
      assert.equal(session.asked[0].query.engine, engine);
    });
  }
});

describe("a transaction block", () => {
  it("ignores commands after an error, until it ends or returns to a savepoint", () => {
    const session = aSession();
    assert.match(session.send(query("begin; savepoint a; select fail")), /E 42P01 \| Z E$/);
    assert.equal(session.send(query("select 1")), "E 25P02 | Z E");
    assert.equal(session.send(query("rollback to a; release a")), "C ROLLBACK | C RELEASE | Z T");
    assert.equal(session.send(query("release a")), "E 3B001 | Z E");
    assert.equal(session.send(query("commit")), "C ROLLBACK | Z I");
  });

  it("keeps settings only if they are committed and not local", () => {
    const session = aSession();
    const timeoutAfter = (text) => {
      session.send(query(`${text}; table t`));
      return session.asked.at(-1).query.timeoutMs;
    };
    assert.equal(timeoutAfter("begin; set statement_timeout = '2s'"), 2000);
    assert.equal(timeoutAfter("rollback"), 0);
    assert.equal(
      timeoutAfter("begin; set statement_timeout = 7; set local statement_timeout = 9"),
      9,
    );
    assert.equal(timeoutAfter("commit"), 7);
  });

  it("holds cursors, which free their rows as they end", () => {
    const { send, session } = aSession();
    const replies = send(query("begin; declare c cursor for table t; fetch forward 2 from c"));
    assert.equal(replies, "C BEGIN | C DECLARE CURSOR | T | D 1 | D 2 | C FETCH 2 | Z T");
    assert.ok(session.unsentBytes > 0);
    assert.equal(send(query("fetch all c")), "T | D 3 | C FETCH 1 | Z T");
    assert.equal(session.unsentBytes, 0);
    assert.equal(send(query("commit; fetch c")), "C COMMIT | E 34000 | Z I");
  });
});

describe("extended queries", () => {
  it("describe a statement, and run a described portal once", () => {
    const session = aSession();
    const messages = [describing("S"), bind({ values: ["a"] }), describing("P"), execute(), sync];
    const replies = session.send(parse("select $1"), ...messages);
    assert.equal(replies, `1 | t 25 | T | 2 | T | ${all} | Z I`);
    assert.deepEqual(
      session.asked.map(({ kind }) => kind),
      ["describe", "execute"],
    );
  });

  it("stop at a row limit, and continue until the transaction ends", () => {
    const { send } = aSession();
    send(query("begin"));
    assert.equal(
      send(parse("table t"), bind({ name: "p" }), execute(2, "p"), sync),
      "1 | 2 | D 1 | D 2 | s | Z T",
    );
    assert.equal(send(execute(2, "p"), sync), "D 3 | C SELECT 1 | Z T");
    assert.equal(send(query("commit"), execute(2, "p"), sync), "C COMMIT | Z I | E 34000 | Z I");
  });

  it("skip to Sync after an error", () => {
    const messages = [parse("select fail"), bind(), execute(), parse("select 1"), sync];
    const replies = aSession().send(...messages, query("select 1"));
    assert.equal(replies, "1 | 2 | E 42P01 | Z I | T | D 1 | C SELECT 1 | Z I");
  });

  it("refuse a result whose types differ from those the client was told", () => {
    const session = aSession();
    session.send(parse("table t", "s"), bind({ statement: "s" }), describing("P"), sync);
    session.type = "BIGINT";
    assert.equal(session.send(bind({ statement: "s" }), execute(), sync), "2 | E 0A000 | Z I");
  });

  for (const [what, messages, code] of [
    ["two statements", [parse("select 1; select 2")], "42601"],
    ["a name in use", [parse("select 1", "s"), parse("select 1", "s")], "42P05"],
    ["a portal's name in use", [parse(""), bind({ name: "p" }), bind({ name: "p" })], "42P03"],
    ["too few parameters", [parse("select $2"), bind({ values: ["a"] })], "08P01"],
    ["an unknown format", [parse("table t"), bind({ formats: [2] })], "22023"],
    ["too many formats", [parse("table t"), bind({ formats: [1, 1] }), execute()], "08P01"],
    ["a short message", [message("B", [Buffer.of(0)])], "08P01"],
    ["text that is not UTF-8", [message("P", [Buffer.of(0, 0xff, 0, 0, 0)])], "22021"],
    ["a long query", [parse(" ".repeat(limits.queryBytesMax + 1))], "54000"],
    ["too many parameters", [parse("select $99999999999")], "54000"],
    [
      "too many statements",
      Array.from({ length: limits.statementsMax + 1 }, (_, n) => parse("", `s${n}`)),
      "54000",
    ],
    [
      "too many bytes",
      Array.from({ length: 9 }, (_, n) => parse("select $65535", `s${n}`)),
      "54000",
    ],
  ] as const) {
    it(`refuse ${what}, and go on`, () => {
      assert.ok(
        aSession()
          .send(...messages, sync)
          .endsWith(`E ${code} | Z I`),
      );
    });
  }
});
