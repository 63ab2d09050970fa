/** Idioms for maps and sets. */
import { local, stmt, unless, when, type FieldKind } from "./fieldKind.ts";

export const COLLECTIONS: readonly FieldKind[] = [
  {
    kind: "counts",
    names: ["counts", "sums", "marks"],
    code: " = new Map<KEY, number>()",
    readonly: true,
    weight: { keyed: 6, loose: 5, monotone: 1, epochs: 4 },
    keyed: true,
    uses: [
      {
        weight: 5,
        use: (body, key, { name }) =>
          local(body, "n", (n) => {
            body.addValue("number", n);
            return [
              stmt(`const ${n} = (this.${name}.get(#0) ?? 0) + 1;`, key),
              stmt(`this.${name}.set(#0, ${n});`, key),
            ];
          }),
      },
      { weight: 2, use: (body, key, { name }) => [stmt(`this.${name}.set(#0, #1);`, key, body.value("number"))] },
      {
        weight: 2,
        use: (body, key, { name }) => {
          const most = body.value("number");
          return [stmt(`if (#1 > (this.${name}.get(#0) ?? 0)) this.${name}.set(#0, #1);`, key, most)];
        },
      },
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "count", (n) => {
            body.addValue("number", n);
            return [stmt(`const ${n} = this.${name}.get(#0) ?? 0;`, key)];
          }),
      },
      { weight: 1, use: (_, key, { name }) => [stmt(`this.${name}.delete(#0);`, key)] },
      { weight: 2, use: (body, key, { name }) => unless(body, `(this.${name}.get(#0) ?? 0) >= 2`, key) },
      {
        weight: 2,
        use: (body, key, { name }) =>
          local(body, "after", (n) => [
            stmt(`const ${n} = (this.${name}.get(#0) ?? 0) + 1;`, key),
            stmt(`this.${name}.set(#0, ${n});`, key),
            ...when(`if (${n} === 2) {{0}}`, [], body.block()),
          ]),
      },
    ],
  },
  {
    kind: "latest",
    names: ["owners", "values", "titles"],
    code: " = new Map<KEY, string>()",
    readonly: true,
    weight: { keyed: 6, loose: 4, monotone: 0, epochs: 5 },
    keyed: true,
    uses: [
      { weight: 4, use: (body, key, { name }) => [stmt(`this.${name}.set(#0, #1);`, key, body.value("string"))] },
      {
        weight: 3,
        use: (body, key, { name }) => [
          stmt(`if (!this.${name}.has(#0)) this.${name}.set(#0, #1);`, key, body.value("string")),
        ],
      },
      {
        weight: 4,
        use: (body, key, { name }) =>
          local(body, "value", (value) => {
            body.addValue("string", value);
            return [stmt(`const ${value} = this.${name}.get(#0) ?? "none";`, key)];
          }),
      },
      {
        weight: 3,
        use: (body, key, { name }) =>
          local(body, "found", (found) => {
            if (!body.options.mayEnd) return [];
            const early = unless(body, `${found} === undefined`);
            body.addValue("string", found);
            return [stmt(`const ${found} = this.${name}.get(#0);`, key), ...early];
          }),
      },
      {
        weight: 2,
        use: (body, key, { name }) => {
          const mine = body.value("string");
          return [stmt(`if (this.${name}.get(#0) === #1) this.${name}.delete(#0);`, key, mine)];
        },
      },
      { weight: 1, use: (_, key, { name }) => [stmt(`this.${name}.delete(#0);`, key)] },
    ],
  },
  {
    kind: "groups",
    names: ["groups", "voters", "members"],
    code: " = new Map<KEY, Set<string>>()",
    readonly: true,
    weight: { keyed: 5, loose: 4, monotone: 8, epochs: 2 },
    keyed: true,
    uses: [
      {
        weight: 4,
        monotone: true,
        use: (body, key, { name }) =>
          local(body, "group", (group) => {
            const who = body.value("string");
            const block = when(`if (${group}.size ${body.random.pick([">=", "==="])} 2) {{0}}`, [], body.block());
            if (body.style !== "monotone") body.addValue("number", `${group}.size`);
            return [
              stmt(`const ${group} = this.${name}.get(#0) ?? new Set<string>();`, key),
              stmt(`this.${name}.set(#0, ${group}.add(#1));`, key, who),
              ...block,
            ];
          }),
      },
      {
        weight: 3,
        monotone: true,
        use: (body, key, { name }) =>
          local(body, "all", (group) => [
            stmt(`let ${group} = this.${name}.get(#0);`, key),
            stmt(`if (${group} === undefined) this.${name}.set(#0, (${group} = new Set()));`, key),
            stmt(`${group}.add(#0);`, body.value("string")),
          ]),
      },
      {
        weight: 2,
        monotone: true,
        use: (body, key, { name }) => when(`if ((this.${name}.get(#0)?.size ?? 0) >= 2) {{0}}`, [key], body.block()),
      },
      {
        weight: 2,
        use: (body, key, { name }) => {
          body.addValue("strings", `[...(this.${name}.get(#0) ?? [])].sort()`, key);
          return [];
        },
      },
      {
        weight: 1,
        use: (body, key, { name }) => [stmt(`this.${name}.get(#0)?.delete(#1);`, key, body.value("string"))],
      },
      {
        weight: 2,
        use: (body, key, { name }) => unless(body, `this.${name}.get(#0)?.has(#1) === true`, key, body.value("string")),
      },
    ],
  },
  {
    kind: "marks",
    names: ["finished", "locked", "known"],
    code: " = new Set<KEY>()",
    readonly: true,
    weight: { keyed: 4, loose: 4, monotone: 6, epochs: 2 },
    keyed: true,
    uses: [
      { weight: 3, monotone: true, use: (_, key, { name }) => [stmt(`this.${name}.add(#0);`, key)] },
      {
        weight: 4,
        monotone: true,
        use: (body, key, { name }) => [
          {
            code: `if (!this.${name}.has(#0)) {{0}}`,
            args: [key],
            blocks: [[stmt(`this.${name}.add(#0);`, key), ...body.block()]],
          },
        ],
      },
      { weight: 2, use: (body, key, { name }) => unless(body, `this.${name}.has(#0)`, key) },
      {
        weight: 2,
        use: (body, key, { name }) => {
          body.addValue("boolean", `this.${name}.has(#0)`, key);
          return [];
        },
      },
      { weight: 1, use: (_, key, { name }) => [stmt(`this.${name}.delete(#0);`, key)] },
    ],
  },
];
