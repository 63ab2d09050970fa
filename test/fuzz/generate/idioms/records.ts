/** Idioms for entries that contain records, maps or lists. */
import { local, stmt, unless, type FieldKind } from "./fieldKind.ts";

export const RECORDS: readonly FieldKind[] = [
  {
    kind: "entries",
    names: ["entries", "jobs", "orders"],
    code: " = new Map<KEY, { count: number; last: string; open: boolean }>()",
    readonly: true,
    weight: { keyed: 4, loose: 3, monotone: 0, epochs: 3 },
    keyed: true,
    uses: [
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "entry", (entry) => {
            const last = body.value("string");
            body.addValue("number", `${entry}.count`);
            body.addValue("string", `${entry}.last`);
            return [
              stmt(`const ${entry} = this.${name}.get(#0) ?? { count: 0, last: "", open: true };`, key),
              stmt(`this.${name}.set(#0, ${entry});`, key),
              stmt(`${entry}.count += 1;`),
              stmt(`${entry}.last = #0;`, last),
            ];
          }),
      },
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "entry", (entry) => {
            if (!body.options.mayEnd) return [];
            const early = unless(body, `${entry} === undefined`);
            body.addValue("number", `${entry}.count`);
            body.addValue("boolean", `${entry}.open`);
            return [stmt(`const ${entry} = this.${name}.get(#0);`, key), ...early, stmt(`${entry}.open = false;`)];
          }),
      },
      {
        weight: 2,
        use: (body, key, { name }) => [
          stmt(
            `this.${name}.set(#0, { count: #1, last: #2, open: true });`,
            key,
            body.value("number"),
            body.value("string"),
          ),
        ],
      },
      {
        weight: 2,
        use: (body, key, { name }) =>
          local(body, "last", (last) => {
            const count = body.fresh("times");
            body.addValue("string", last);
            body.addValue("number", count);
            return [
              stmt(`const { last: ${last}, count: ${count} } = this.${name}.get(#0) ?? { last: "", count: 0 };`, key),
            ];
          }),
      },
    ],
  },
  {
    kind: "nested",
    names: ["tables", "shelves"],
    code: " = new Map<KEY, Map<string, number>>()",
    readonly: true,
    weight: { keyed: 3, loose: 2, monotone: 0, epochs: 1 },
    keyed: true,
    uses: [
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "row", (row) => [
            stmt(`const ${row} = this.${name}.get(#0) ?? new Map<string, number>();`, key),
            stmt(`${row}.set(#0, #1);`, body.value("string"), body.value("number")),
            stmt(`this.${name}.set(#0, ${row});`, key),
          ]),
      },
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "cell", (cell) => {
            body.addValue("number", cell);
            return [stmt(`const ${cell} = this.${name}.get(#0)?.get(#1) ?? 0;`, key, body.value("string"))];
          }),
      },
      {
        weight: 2,
        use: (body, key, { name }) =>
          local(body, "total", (total) => {
            body.addValue("number", total);
            return [
              stmt(`let ${total} = 0;`),
              stmt(`for (const amount of this.${name}.get(#0)?.values() ?? []) ${total} += amount;`, key),
            ];
          }),
      },
    ],
  },
  {
    kind: "lists",
    names: ["queues", "notes"],
    code: " = new Map<KEY, string[]>()",
    readonly: true,
    weight: { keyed: 3, loose: 2, monotone: 0, epochs: 1 },
    keyed: true,
    uses: [
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "list", (list) => {
            const item = body.value("string");
            body.addValue("strings", `[...${list}]`);
            return [
              stmt(`const ${list} = this.${name}.get(#0) ?? [];`, key),
              stmt(`${list}.push(#0);`, item),
              stmt(`this.${name}.set(#0, ${list});`, key),
            ];
          }),
      },
      {
        weight: 2,
        use: (body, key, { name }) =>
          local(body, "next", (next) => {
            body.addValue("string", next);
            return [stmt(`const ${next} = this.${name}.get(#0)?.shift() ?? "none";`, key)];
          }),
      },
      {
        weight: 2,
        use: (body, key, { name }) => {
          body.addValue("number", `(this.${name}.get(#0)?.length ?? 0)`, key);
          return [];
        },
      },
    ],
  },
  {
    kind: "record",
    names: ["levels", "scores"],
    code: ": Record<string, number> = {}",
    readonly: true,
    weight: { keyed: 2, loose: 1, monotone: 0, epochs: 1 },
    keyed: true,
    uses: [
      { weight: 2, use: (_, key, { name }) => [stmt(`this.${name}[#0] = (this.${name}[#0] ?? 0) + 1;`, key)] },
      {
        weight: 2,
        use: (body, key, { name }) => {
          body.addValue("number", `(this.${name}[#0] ?? 0)`, key);
          return [];
        },
      },
    ],
  },
];
