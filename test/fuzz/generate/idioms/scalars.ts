/** Idioms for fields that have no key. */
import { stmt, unless, when, WHOLE, type FieldKind } from "./fieldKind.ts";

export const SCALARS: readonly FieldKind[] = [
  {
    kind: "total",
    names: ["total", "serial"],
    code: " = 0",
    readonly: false,
    weight: { ...WHOLE, monotone: 3 },
    keyed: false,
    uses: [
      {
        weight: 4,
        monotone: true,
        use: (body, _, { name }) => {
          body.addValue("number", `this.${name}`);
          return [stmt(body.random.pick([`this.${name} += 1;`, `this.${name}++;`]))];
        },
      },
      { weight: 2, use: (body, _, { name }) => unless(body, `this.${name} >= #0`, { type: "number", code: "3" }) },
      {
        weight: 2,
        use: (body, _, { name }) => {
          body.addValue("number", `this.${name}`);
          return [];
        },
      },
    ],
  },
  {
    kind: "epoch",
    names: ["epoch", "ballot"],
    code: " = 0",
    readonly: false,
    weight: { ...WHOLE, loose: 2, monotone: 2, epochs: 0 },
    keyed: false,
    uses: [
      {
        weight: 3,
        monotone: true,
        use: (body, _, { name }) => [stmt(`if (#0 > this.${name}) this.${name} = #0;`, body.value("number"))],
      },
      { weight: 2, use: (body, _, { name }) => unless(body, `#0 < this.${name}`, body.value("number")) },
      {
        weight: 2,
        use: (body, _, { name }) => {
          body.addValue("number", `this.${name}`);
          return [];
        },
      },
    ],
  },
  {
    kind: "name",
    names: ["leader", "mode"],
    code: ` = "none"`,
    readonly: false,
    weight: { ...WHOLE, loose: 2 },
    keyed: false,
    uses: [
      { weight: 3, use: (body, _, { name }) => [stmt(`this.${name} = #0;`, body.value("string"))] },
      {
        weight: 3,
        use: (body, _, { name }) => {
          body.addValue("string", `this.${name}`);
          return [];
        },
      },
      {
        weight: 2,
        use: (body, _, { name }) => when(`if (this.${name} === #0) {{0}}`, [body.value("string")], body.block()),
      },
    ],
  },
  {
    kind: "log",
    names: ["log", "audit"],
    code: " = journal<{ what: string; n: number }>()",
    readonly: true,
    weight: { keyed: 1, loose: 1, monotone: 0, epochs: 0 },
    keyed: false,
    uses: [
      {
        weight: 1,
        use: (body, _, { name }) => [
          stmt(`this.${name}.append({ what: #0, n: #1 });`, body.value("string"), body.value("number")),
        ],
      },
    ],
  },
  {
    kind: "limit",
    names: ["limit", "quota"],
    code: " = 2",
    readonly: true,
    weight: { keyed: 1, loose: 1, monotone: 1, epochs: 1 },
    keyed: false,
    uses: [{ weight: 1, monotone: true, use: (body, _, { name }) => (body.addValue("number", `this.${name}`), []) }],
  },
];
