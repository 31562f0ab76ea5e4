/** Generators of records and of queries over them, with values that lie close together. */
import fc from "fast-check";

const pick = (text) => fc.constantFrom(...text.split("|"));
const long = "x".repeat(256);
const uuid = (last) => `00000000-0000-0000-0000-00000000000${last}`;

/** By column: its type, JSON values, and the operands that a query compares it with. */
const columns = {
  s: [
    "text",
    `""|"a"|"A"|"ab"|"b"|"é"|"😀"|"\uFFFD"|"1"|"01"|"${long}"|"${long}a"|"${long}b"|1`,
    `''|'a'|'ab'|'é'|'😀'|'${long}'|'${long}a'|'A' collate nocase|'a'::varchar|1::varchar`,
  ],
  i: ["integer", '-1|0|1|2|3|"2"|1.5', "-1|0|1|2|1.5|'2'|'1.5'|2.5e0|3000000000|1.4::int|true"],
  n: [
    "bigint",
    "1|9007199254740992|9007199254740993",
    "1|9007199254740993|9007199254740992e0|'9007199254740993'|9007199254740992.5",
  ],
  d: [
    "decimal(10,2)",
    "0|0.1|0.11|-0.1|1.005",
    "0|0.1|0.105|-0.105|'0.105'|1e-1|0.1::float|0.14::decimal(3,1)|'0.1'::varchar",
  ],
  f: ["double", "0|-0.0|0.1|1e-7|1e21|NaN|-Infinity", "0|0.1|1e-7|1e21|'nan'|'-0'|0.1::float"],
  b: ["boolean", "true|false", "true|false|'t'|1"],
  u: [
    "uuid",
    `"${uuid(1)}"|"${uuid("A")}"|"f${uuid(1).slice(1)}"`,
    `'${uuid("A")}'|'${uuid(1)}'::uuid`,
  ],
  dt: [
    "date",
    '"2024-01-01"|"2024-01-02"',
    "'2024-01-01'|'2024-01-01 12:00'|timestamp '2024-01-01 12:00'|date '2024-01-02'|'infinity'",
  ],
  ts: [
    "timestamp",
    '"2024-01-01"|"2024-01-01T00:00:00.5"|"2024-01-01T09:00:00"',
    "'2024-01-01'|date '2024-01-01'|'2024-01-01 09:00:00+09'|timestamptz '2024-01-01 09:00:00+09'",
  ],
  tz: [
    "timestamptz",
    '"2024-01-01T00:00:00Z"|"2024-01-01T00:00:00.5Z"|"2024-01-01T09:00:00Z"',
    "'2024-01-01'|date '2024-01-01'|'2024-01-01 09:00:00+09'|timestamp '2024-01-01 09:00:00'",
  ],
};

export const columnNames = Object.keys(columns);
export const columnList = columnNames.map((name) => `${name} ${columns[name][0]}`).join("; ");

/** One character for each byte; several are not UTF-8. */
export const key = pick(
  "|1|2|10|A|a|a[|a]|aa|ab|b|z|a\\xFF|\xC3\xA9|\xFF|a\xFF|a\x01\xFF|a\\\xFF|\xC3\xA9\xFF|b\x80",
).map((rest) => `/t/${rest}`);
const keyOperand = fc.oneof(
  pick("|1|10|2|A|a|a[|a]|a\\|aa|b|z|é|a\\xFF|\\xFF|\\xC3\\xA9\\xFF|b\\x80").map(
    (rest) => `'/t/${rest}'`,
  ),
  pick("''|'/t'|'/u'|'/T/A' collate nocase|'/t/a'::text"),
);

const field = (name) => pick(columns[name][1]).map((json) => `"${name}":${json}`);
export const value = fc.oneof(
  {
    weight: 12,
    arbitrary: fc
      .tuple(...columnNames.map((name) => fc.option(field(name))))
      .map((fields) => `{${fields.filter((one) => one !== null).join()}}`),
  },
  pick('not JSON|{"s":null}|{"i":1,"i":2}|{"extra":1.5}'),
);

function comparison(column, operands) {
  const operand = fc.oneof({ weight: 12, arbitrary: operands }, pick("null|$1"));
  const operator = pick("=|=|=|<|<=|>|>=|<>|is not distinct from");
  return fc
    .tuple(fc.nat(9), operator, operand, operand)
    .map(
      ([form, sign, one, other]) =>
        [
          `${one} ${sign} ${column}`,
          `${column} between ${one} and ${other}`,
          `${column} in (${one}, ${other})`,
          `${column} = any([${one}, ${other}])`,
        ].at(form) ?? `${column} ${sign} ${one}`,
    );
}

const joined = (parts) =>
  fc
    .tuple(parts, pick("and|and|or|or|and not|or not"), parts)
    .map((words) => `(${words.join(" ")})`);

function condition(aliases, names) {
  const onColumns = aliases.flatMap((alias) =>
    names.map((name) => comparison(alias + name, pick(columns[name][2]))),
  );
  const onKeys = aliases.map((alias) => comparison(`${alias}key`, keyOperand));
  const others = aliases.map((alias) =>
    pick(
      "key like '/t/a%'|key like '/t/a_'|key like '/t/a\\%'|key ilike '/t/a%'|key ^@ '/t/\\'|" +
        "key like '/t/1'|key not in ('/t/1')|s like 'a%'|s is null|key is null",
    ).map((text) => alias + text),
  );
  const leaf = fc.oneof(
    { weight: 4, arbitrary: fc.oneof(...onKeys) },
    { weight: names.length > 0 ? 6 : 0, arbitrary: fc.oneof(...onColumns, ...onKeys) },
    fc.oneof(...others),
  );
  return fc.oneof(leaf, leaf, joined(leaf), joined(fc.oneof(leaf, joined(leaf))));
}

const limit = pick("| limit 0| limit 1| limit 3| limit 2 offset 2");
const [bare, ofA, ofBoth] = [[""], ["a."], ["a.", "b."]].map((one) => condition(one, columnNames));
const onKey = condition([""], []);
const join = pick("join|left join|right join|full join");
const sql = (strings, ...parts) =>
  fc.tuple(...parts).map((texts) => String.raw({ raw: strings }, ...texts));

/** `@t` stands for the table, and `@r` for `records()` of its prefix. Each has one order of rows. */
export const query = fc.oneof(
  { weight: 5, arbitrary: sql`select key, s, mod_revision from @t a where ${bare}${limit}` },
  sql`select ${pick("*|key|upper(s)|count(*)|unnest([key, s])|distinct b|lag(key) over ()")}
    from @t a where ${onKey} ${pick("|order by all")}${limit}`,
  sql`select ${pick("key|a.key, i|s as key|* replace (s as key)")} from @t a
    where ${fc.oneof(onKey, fc.constant("true"))} order by key ${pick("|asc|desc")}${limit}`,
  sql`select key, s from @t a order by key${limit}`,
  sql`from @r a where ${onKey} ${pick("|order by key")}${limit}`,
  sql`select a.key, b.key from @t a ${join} @t b on a.i = b.i and ${ofBoth}
    where ${ofBoth} order by all`,
  sql`select a.key, b.key from @t a ${join} @u b on ${ofBoth} and a.b = b.b
    where ${ofBoth} order by all`,
  sql`select a.key from @t a ${pick("semi|anti")} join @u b on a.i = b.i and ${ofBoth}
    where ${bare} order by all`,
  sql`select a.key, b.key from @t a ${pick("positional join @u b|asof join @u b on a.key > b.key")}
    where ${ofBoth} order by all`,
  sql`select key, b.s from @t a ${join} (select '/t/' || s as key, s from @u) b using (key)
    where ${onKey} order by all`,
  sql`select key from @t a where ${bare} and ${pick("|not")} exists (
    from @u b where a.i = b.i and ${fc.oneof(bare, ofA)}) order by all`,
  sql`select key from @t a where ${bare} union all select key from @t b where ${bare} order by all`,
  sql`with u as (select * replace ('/t/' || s as key) from @u where ${bare})
    select key from u where ${bare} union all select key from @t a where ${bare} order by all`,
);

export const parameter = fc.constantFrom(
  ...["/t/a", "1", "0.105", "a\0", "2024-01-01", null].map((text) => ({ text })),
  { text: "2", type: "bigint" },
  { text: "0.1", type: "double" },
  { text: "0.105", type: "decimal" },
  { text: "2024-01-01T09:00:00+09:00", type: "timestamptz" },
);
