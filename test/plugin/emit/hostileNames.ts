/** Writes protocols in which awkward names stand in each place that an author can name. */
import { rmSync } from "node:fs";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven } from "../../tools/cli/riven.ts";

const PLAIN = {
  role: "Pages",
  constant: "LIMITS",
  helper: "Stepper",
  key: "keyOf",
  type: "Visit",
  field: "visits",
  handler: "visit",
  column: "page",
  local: "total",
  component: "sender",
};

export type Names = Partial<typeof PLAIN>;

/** Each entry of `roles` becomes a partitioned role with a forward, in a module of its own. */
export function protocolWith(roles: readonly Names[]): { readonly [path: string]: string } {
  const all = roles.map((names, index) => ({ ...PLAIN, role: `Pages${String(index)}`, ...names }));
  const imports = all.map(({ role, key }, i) => `import { ${role} as R${i}, ${key} as k${i} } from "./m${i}.ts";`);
  const plans = all.map(
    ({ column, component, handler }, i) =>
      `plan(R${i}, { main: { by: (m) => k${i}(m.${column}), into: 2 }, ${component}: { moves: ["${handler} -> Reader.counted"] } }),`,
  );
  return {
    "reader.ts": `import { Role } from "riven";
      @Role({ external: true }) export abstract class Reader { abstract counted(m: { n: number; of: string }): void; }`,
    ...Object.fromEntries(all.map((names, i) => [`m${i}.ts`, printModule(names)])),
    "riven.plan.ts": `import { plan } from "riven";
      ${imports.join("\n")}
      export const network = "unordered";
      export default [${plans.join("\n")}];`,
  };
}

function printModule(names: typeof PLAIN): string {
  const { role, constant, helper, key, type, field, handler, column, local } = names;
  const map = Object.values(names).includes("Map") ? "globalThis.Map" : "Map";
  return `import * as api from "riven";
import type { Reader } from "./reader.ts";

const ${constant} = { step: 1 };
class ${helper} {
  static next(count: number): number { return count + 1; }
}
export function ${key}(text: string): string { return text.trim(); }
type ${type} = { ${column}: string; note: string };

@api.Role()
export class ${role} {
  @api.Durable() private readonly ${field} = new ${map}<string, number>();

  @api.On() ${handler}(message: ${type}, peer: api.Ref<Reader>): void {
    const ${local} = ${helper}.next(this.${field}.get(${key}(message.${column})) ?? 0) + ${constant}.step;
    this.${field}.set(${key}(message.${column}), ${local});
    peer.counted({ n: ${local}, of: message.${column} });
  }
}`;
}

interface Built {
  readonly error: string | null;
  readonly diagnostics: readonly { severity: string; code: string; message: string; span: { file: string } }[];
  readonly result: { readonly verification: { readonly verdict: string } | null } | null;
}

/** Runs `riven build`, and returns its errors, or else the verifier's verdict. */
export async function build(files: { readonly [path: string]: string }): Promise<readonly unknown[]> {
  const root = writeTemporaryProject(files, { noImplicitOverride: false });
  try {
    const { error, diagnostics, result } = JSON.parse((await riven(["build", "--json"], { cwd: root })).out) as Built;
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    if (errors.length > 0) return errors.map(({ code, message, span }) => `${code} ${span.file}: ${message}`);
    return [error ?? result?.verification?.verdict];
  } finally {
    rmSync(root, { recursive: true });
  }
}

const list = (text: string): readonly string[] => text.split(/\s+/);

const GLOBALS =
  list(`Symbol Symbol2 Object Error TypeError Promise Map Set WeakMap Array Reflect Proxy Function Buffer Date
  JSON Math String Number NaN Infinity process console setTimeout`);
const TYPES = list("Parameters NonNullable Extract Pick Record");
/** What the generated files, the loader or a compiler's helpers call something of their own. */
const GENERATED =
  list(`rewritten routing schema constants RewrittenSystem RoutingTable KeyValue component unexported index
  m from keys id Role On Ref __name _init`);
const UNUSUAL = list("$ _ 仓库 Ünï Aux async of");
const OF_OBJECTS = list("constructor __proto__ toString hasOwnProperty");
const VARIABLES = [...GLOBALS, ...TYPES, ...GENERATED, ...UNUSUAL];
const MEMBERS = [
  ...list("default class undefined prototype name length size get index main rewritten Symbol $ 仓库"),
  ...list("hasOwnProperty"),
];

const PLACES: readonly (readonly [keyof Names, readonly string[]])[] = [
  ["role", VARIABLES],
  ["constant", [...VARIABLES, ...OF_OBJECTS]],
  ["helper", [...VARIABLES, ...OF_OBJECTS]],
  ["key", [...VARIABLES, ...OF_OBJECTS]],
  ["type", [...TYPES, ...list("Promise Object Map RoutingTable Ref constructor")]],
  ["local", [...GENERATED, ...OF_OBJECTS, ...list("Object Symbol NaN undefined")]],
  ["field", MEMBERS],
  ["handler", MEMBERS],
  ["column", [...MEMBERS, ...list("constructor toString then id from")]],
  ["component", list("default class undefined constructor toString valueOf prototype index routing schema d test")],
];

/** Returns roles in which every name of the table stands in each of its places. No role has one name twice. */
export function hostileRoles(): readonly Names[] {
  const roles: Names[] = [];
  for (const [place, names] of PLACES) {
    for (const name of names) {
      const free = roles.find((role) => role[place] === undefined && !Object.values(role).includes(name));
      if (free === undefined) roles.push({ [place]: name });
      else free[place] = name;
    }
  }
  return roles;
}
