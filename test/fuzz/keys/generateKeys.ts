/** Generates a role whose handlers count under computed keys, and the messages that it may receive. */
import type { Random } from "../generate/random.ts";

type Kind = "string" | "number";

interface ColumnType {
  readonly text: string;
  readonly kinds: readonly Kind[];
  readonly values: readonly unknown[];
}

const STRINGS = [
  "",
  "a",
  "A",
  "b",
  "1",
  "01",
  "0",
  "a:",
  ":a",
  "a:b",
  " a",
  "\n",
  "undefined",
  "null",
  "İ",
  "😀",
  "\ud83d",
];
const NUMBERS = [0, -0, 1, 2, -1, 0.5, 10, 11, 1e21, Infinity];

const STRING: ColumnType = { text: "string", kinds: ["string"], values: STRINGS };
const NUMBER: ColumnType = { text: "number", kinds: ["number"], values: NUMBERS };
const TYPES: readonly ColumnType[] = [
  ...[STRING, STRING, STRING, STRING, NUMBER, NUMBER, NUMBER],
  { text: "string | number", kinds: ["string", "number"], values: [...STRINGS, ...NUMBERS] },
  { text: "string | undefined", kinds: ["string"], values: [...STRINGS, undefined, undefined] },
  { text: "string | null", kinds: ["string"], values: [...STRINGS, null, null] },
  { text: "number | undefined", kinds: ["number"], values: [...NUMBERS, undefined] },
  { text: "string | boolean", kinds: ["string"], values: [...STRINGS, true, false, "true"] },
  { text: '"a" | "a:" | "1"', kinds: ["string"], values: ["a", "a:", "1"] },
  { text: "1 | 2", kinds: ["number"], values: [1, 2] },
];

/** Marks the body of a loop. The examiner replaces it by a call that detects a loop that does not end. */
export const STEP = "/* step */";

/** Every `pure` function is total on its declared types, as its author must promise. */
const FUNCTIONS = `
export const PREFIX = "p:";
export const WIDTH = 2;
export function lower(s: string): string { return s.toLowerCase(); }
export function same<T>(value: T): T { return value; }
export function pair(a: string, b: string): string { return a + ":" + b; }
export function sum(s: string): number { let h = 0; for (let i = 0; i < s.length; i++) { ${STEP} h += s.charCodeAt(i); } return h; }
export function checked(s: string): string { if (s === "") throw new Error("empty"); return s.slice(1); }
export function countDown(n: number): number { let steps = 0; while (n !== 0) { ${STEP} n--; steps++; } return steps; }
export const tail = pure((s: string) => s.slice(s.indexOf(":") + 1));
export const bits = pure((n: number) => { let all = 0; for (let x = Math.min(Math.abs(n), 99); x !== 0 && !Number.isNaN(n); x = Math.trunc(x / 2)) { ${STEP} all++; } return all; });
export const steps = pure((step: 1 | 2) => { let all = 0; for (let x = 0; x < 4; x += step) { ${STEP} all++; } return all; });
export const tagged = injective((s: string) => "t" + s);
export function bucket(n: number): number { return bits(n) % 2; }
export function stepsOf(n: number): number { return steps(n as 1 | 2); }`;

/** `S` and `N` stand for a string and a number, `T` for a string literal and `L` for a number literal. */
const FORMS: { readonly [kind in Kind]: readonly string[] } = {
  string: [
    ...["`${S}:${S}`", "`${S}:${N}`", "`${N}:${S}`", "`${N}${N}`", "`${N}-${N}`", "`${N}.${N}`", "`p${S}`", "`${N}`"],
    ...["`${S}\\n${N}`", "`${S}\\`\\${\\\\${S}`", "`\\ud83d${S}`", "`${S}\\u2028\\r\\t\\0`", "`${S}) => ${N}`"],
    ...[
      "(S + S)",
      "(S + T)",
      "(T + S)",
      "(S + N)",
      "(N + T + S)",
      "(N + N + T)",
      "(PREFIX + S)",
      "(S || T)",
      "(S && S)",
    ],
    ...[
      "S.toLowerCase()",
      "S.toUpperCase()",
      "S.trim()",
      "S.slice(L)",
      "S.slice(L, WIDTH)",
      "S.substring(N)",
      "S.charAt(L)",
    ],
    ...[
      "S.split(T)[0]!",
      "S.split(T)[1]!",
      "S.split(T, 1)[0]!",
      "S[0]!",
      "S.at(L)!",
      "S.padStart(2, T)",
      "S.concat(T)",
    ],
    ...[
      "String(N)",
      "String(S)",
      "N.toString()",
      "JSON.stringify([S, S])",
      "JSON.stringify([N, S])",
      "JSON.stringify(S)",
    ],
    ...["[S, S].join(T)", "[N, S].join()", "[S, T][N]!", "(S.startsWith(T) ? S : T)", "(N > L ? S : S)", "(S ? S : T)"],
    ...[
      "S.replace(/a/, T)",
      "S.replace(/[a:]+/gi, T)",
      "S.replace(/(a)|$/y, T)",
      "S.replaceAll(T, T)",
      "S.replace(T, S)",
    ],
    ...["S.split(/\\s+|:/).join(T)", "S.split(T).join(S)", "S.normalize()", "S.padEnd(L, T)", "S.repeat(L)"],
    ...["N.toFixed(L)", "N.toFixed()", "N.toPrecision(L)", "N.toExponential(L)", "N.toString(L)", "S.toString()"],
    // A column of either kind may be missing, whatever the cast says.
    ...["(S ?? T)", "(S ?? S ?? T)", "(S?.trim() ?? T)", "(S?.toLowerCase() || S)", "(N?.toFixed(1) ?? S)"],
    ...["(S === undefined ? T : S.trim())", "(S == null ? S : S.trim())", "(S !== null ? S.slice(1) : T)"],
    ...["(S < S ? S : T)", "(S ? `${S}:${S}` : S)", '[S ?? "", S].join(T)'],
    ...["lower(S)", "same(S)", "pair(S, S)", "checked(S)", "tail(S)", "tagged(S)", "encodeURIComponent(S)"],
  ],
  number: [
    ...[
      "(N + L)",
      "(N - (N - L))",
      "(L - N)",
      "(N * L)",
      "(L / N)",
      "(N / L)",
      "(N % L)",
      "(N % WIDTH)",
      "(N | 0)",
      "(N >>> L)",
    ],
    ...["(-N)", "(- -N)", "(+S)", "(~N)", "(N ** 2)", "(N || L)", "(N & (N | L))", "(N ? N : L)"],
    ...[
      "Math.floor(N)",
      "Math.abs(N)",
      "Math.max(N, L)",
      "Math.min(N, N)",
      "Math.sign(N)",
      "Math.atan2(N, L)",
      "Math.round(N)",
    ],
    ...["(N ?? L)", "(S?.length ?? L)", "(N === undefined ? L : N)"],
    ...["S.length", "S.indexOf(T)", "S.charCodeAt(L)", "Number(S)", "parseInt(S)", "parseInt(S, 2)"],
    ...["sum(S)", "same(N)", "countDown(N)", "bits(N)", "bucket(N)", "steps(N as 1 | 2)", "stepsOf(N)"],
  ],
};
const STRING_LITERALS = ['""', '":"', '"a"', '"1"', '"\\n"', '"\\ud83d"', '"\\u2028"', '"`${"', '") => "', '"\\\\"'];
const NUMBER_LITERALS = ["0", "1", "2", "(-1)", "(-0)", "0.5", "1e21", "Infinity", "(-Infinity)", "NaN"];

/** The ends of a template. One collection may hold keys with several of them, some of which collide. */
const OPENINGS = ["", "", "a:", "a:", "bb:", "a:b:", ":", "::", "a", "a/", "0:", "a-"];
const CLOSINGS = ["", "", "", "", ":a", ":bb", ":a:b", ":", "a", "/a", "-1"];

/** Segments that follow the clock or a column. `B` stands for the second column. */
const DATES = ["Date.now()", "Number(B) * 86400000", "Number(B) * -1e14"].flatMap((time) =>
  ["slice(0, 10)", "slice(0, 7)", "substring(0, 4)", "slice(0, 13)", 'split("T")[0]', 'split("-")[1]'].map(
    (part) => `\${new Date(${time}).toISOString().${part}}`,
  ),
);

/** `C` stands for a column. */
const GUARDS = [
  ...["C === undefined", "C == null", "!C", 'typeof C !== "string"', 'typeof C !== "number"'],
  ...["(C as unknown) !== 1 && (C as unknown) !== 2", '(C as unknown) === ""', 'String(C).includes(":")'],
];

export interface KeyedProgram {
  readonly files: { readonly [path: string]: string };
  /** The values of each column, by handler. */
  readonly handlers: readonly {
    readonly name: string;
    readonly a: readonly unknown[];
    readonly b: readonly unknown[];
  }[];
}

/** Replaces each placeholder by its column, with a cast if the column has another type than its place requires. */
function bind(types: { readonly a: ColumnType; readonly b: ColumnType }, key: string): string {
  return key.replace(/<([ab]) (\w+)>/g, (_match, name: "a" | "b", wanted: string) =>
    types[name].text === wanted ? `m.${name}` : `(m.${name} as unknown as ${wanted})`,
  );
}

export function generateKeys(random: Random): KeyedProgram {
  const usual = { a: random.pick(TYPES), b: random.pick(TYPES) };
  const expression = (kind: Kind, depth: number, leaf: (kind: Kind) => string | undefined): string =>
    (depth <= 0 ? leaf(kind) : undefined) ??
    random
      .pick(FORMS[kind])
      .replace(/\b[SNTL]\b/g, (hole) =>
        hole === "T" || hole === "L"
          ? random.pick(hole === "T" ? STRING_LITERALS : NUMBER_LITERALS)
          : depth < -1
            ? `(${hole === "S" ? '"a" as string' : "1 as number"})`
            : expression(hole === "S" ? "string" : "number", depth - random.between(1, 2), leaf),
      );
  const column = (kind: Kind): string | undefined => {
    const names = (["a", "a", "a", "b"] as const).filter((name) => usual[name].kinds.includes(kind));
    return names.length === 0 ? undefined : `<${random.pick(names)} ${kind}>`;
  };
  const anyKind = (): Kind => random.pick(["string", "string", "number"]);
  // A second key that is a function of the first, or a part of it, lets the rules find an owner for both.
  const kind = random.pick(usual.a.kinds);
  const first = expression(kind, random.between(0, 2), column);
  const second = expression(anyKind(), 1, (wanted) => (wanted === kind && random.chance(0.8) ? first : column(wanted)));
  const stores = [first, second].map((key, i) => ({ name: `store${String(i)}`, key, isRecord: random.chance(0.25) }));

  const hasTags = random.chance(0.3);
  const date = random.chance(0.4) ? random.pick([":", ":", "-", ""]) + random.pick(DATES).replace("B", "m.b") : "";
  const ends = { opening: random.pick(OPENINGS), closing: random.pick(CLOSINGS) };
  const tag = (key: string): string => {
    const opening = random.chance(0.5) ? ends.opening : random.pick(OPENINGS);
    const closing = random.chance(0.8) ? ends.closing : random.pick(CLOSINGS);
    return `\`${opening}\${${key}}${date}${closing}\``;
  };

  const handlers = Array.from({ length: random.between(1, 3) }, (_, i) => {
    const types = { a: random.chance(0.2) ? random.pick(TYPES) : usual.a, b: usual.b };
    const statements = random.some(stores, random.between(1, 2)).map(({ name, key, isRecord }) => {
      const chosen = random.chance(0.1) ? expression(anyKind(), random.between(0, 1), column) : key;
      const used = bind(types, hasTags ? tag(random.chance(0.7) ? (column(kind) ?? chosen) : chosen) : chosen);
      const guard = random.chance(0.25) ? `if (${random.pick(GUARDS).replaceAll("C", "m.a")}) return seen;` : "";
      const count = isRecord
        ? `this.${name}[key] = (this.${name}[key] ?? 0) + 1; seen.push(this.${name}[key]);`
        : `this.${name}.set(key, (this.${name}.get(key) ?? 0) + 1); seen.push(this.${name}.get(key) ?? 0);`;
      return `${guard} { const key = ${used}; ${count} }`;
    });
    const name = `count${String(i)}`;
    const text = `@Ask() ${name}(m: { a: ${types.a.text}; b: ${types.b.text} }): number[] {
      const seen: number[] = [];
      ${statements.join("\n      ")}
      return seen;
    }`;
    return { name, text, a: types.a.values, b: types.b.values };
  });
  const fields = stores.map(({ name, isRecord }) =>
    isRecord
      ? `readonly ${name}: Record<string | number, number> = {};`
      : `readonly ${name} = new Map<string | number, number>();`,
  );
  const protocol = `import { Ask, injective, pure, Role } from "riven";
    ${FUNCTIONS}
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Server {
    ${[...fields, ...handlers.map(({ text }) => text)].join("\n    ")}
    }`;
  // The author may route by a function of the first key that no handler computes.
  const route = expression(anyKind(), 1, (wanted) => (wanted === kind ? first : column(wanted)));
  const by = random.chance(0.3) ? `by: (m) => ${bind(usual, route)}, ` : "";
  const exported = [...FUNCTIONS.matchAll(/export \w+ (\w+)/g)].map(([, name]) => name);
  const plan = `import { plan } from "riven";
    import { Server, ${exported.join(", ")} } from "./protocol.ts";
    export default plan(Server, { main: { ${by}into: 7 } });`;
  return { files: { "protocol.ts": protocol, "riven.plan.ts": plan }, handlers };
}
