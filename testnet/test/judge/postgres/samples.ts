/** Rows with the edge values of every column type, and queries that both dialects share. */

/** Each value is JSON text. PostgreSQL gets it without the quotes of a string. */
const values = {
  text: ['""', '"ä \\"q\\" \\\\ \\n 😀"', '"NULL"', '" {a,b} "'],
  boolean: ["true", "false"],
  integer: ["0", "-2147483648", "2147483647"],
  bigint: ["-9223372036854775808", "9223372036854775807", "9007199254740993"],
  "double precision": [
    ..."0.1 -0.0 1e15 123456789012345 1e-5 0.0001 1.7976931348623157e308 5e-324".split(" "),
    ..."NaN Infinity -Infinity".split(" ").map((text) => `"${text}"`),
  ],
  "decimal(18,2)": ["0", "-0.05", "10000", "9999999999999999.99", "12.5"],
  "decimal(38,9)": ["0.000000001", "-99999999999999999999999999999.999999999", "100000000"],
  "decimal(5,0)": ["0", "-99999", "10"],
  date: ['"0001-01-01"', '"1999-12-31"', '"2000-02-29"', '"2100-03-01"', '"9999-12-31"'],
  timestamp: ['"0001-01-01T00:00:00"', '"1969-12-31 23:59:59.999999"', '"2030-01-31T09:00:00.25"'],
  timestamptz: [
    '"2000-01-01T00:00:00+05:30"',
    '"1900-01-01T00:00:00.000001Z"',
    '"2030-06-30 23:00-02"',
  ],
  uuid: ['"00000000-0000-0000-0000-000000000000"', '"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11"'],
  json: ['{"a": [1, 2.50, null],"b":"ä"}', '"text"', "12345678901234567890.10", "[]"],
};
const columns = Object.entries(values).map(([type, texts], index) => ({
  name: `c${index}`,
  type,
  texts,
}));
const keys = Array.from({ length: 12 }, (_, row) => `/samples/${row < 6 ? "a" : "b"}${row % 6}`);

export const definition = columns.map(({ name, type }) => `${name} ${type}`).join(", ");

export const records = keys.map((key, row) => {
  const fields = columns.map(({ name, texts }) => `"${name}": ${texts[row] ?? "null"}`);
  return [key, `{${fields.join(", ")}}`];
});

export const sameInPostgres = [
  `create table samples (key text primary key, ${definition});`,
  ...keys.map((key, row) => {
    const cells = columns.map(({ type, texts: { [row]: text } }) => {
      if (text === undefined) return "null";
      return `$$${text.startsWith('"') && type !== "json" ? JSON.parse(text) : text}$$`;
    });
    return `insert into samples values ('${key}', ${cells.join(", ")});`;
  }),
].join("\n");

const casts = {
  smallint: ["-32768"],
  real: ["0.1", "1000000", "123456", "3.4e38", "-1e-5", "NaN"],
  date: ["infinity", "-infinity", "10000-01-01"],
  time: ["00:00", "24:00", "09:08:07.06"],
  timestamp: ["infinity", "-infinity", "20000-01-01 12:00"],
  timestamptz: ["infinity"],
  interval: [
    "0 seconds",
    "14 months 1 day 02:00:00.5",
    "-1 year 3 days",
    "-1 day 100 hours",
    "-90 minutes",
  ],
};

export const queries = [
  `select key, ${columns.map(({ name }) => name).join()} from samples order by key`,
  ...columns.map(({ name }) => `select array_agg(${name} order by key) as a from samples`),
  ...Object.entries(casts).map(([type, texts]) => {
    const cells = texts.map((text) => `'${text}'::${type}`);
    const named = cells.map((cell, at) => `${cell} as c${at}`);
    return `select ${named.join()}, array[${cells.join()}] as a`;
  }),
  "select date '0001-01-01' - 400 as a, timestamp '0001-01-01' - interval '1 hour' as b",
  String.raw`select 'a'::bytea || '\x00'::bytea || '\x5c'::bytea || '\xff'::bytea as a`,
  'select count(*), sum(c3), max(s.c2) as "max(a)", array[]::int[] as c from samples s',
  "select c2::bigint, s.c3::text, coalesce(c2, 1), count(*) over (), c2 > 0 from samples s order by key",
];
