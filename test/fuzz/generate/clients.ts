/** Generates the messages that clients send. */
import { lower } from "../printProtocol.ts";
import type { Column, Assumption, Statement, Term } from "../protocolTree.ts";
import type { Random } from "./random.ts";
import { satisfyAssumption } from "./assumptions.ts";
import { record } from "./record.ts";

interface Entry {
  readonly name: string;
  readonly role: { readonly name: string; readonly nodes: number } | undefined;
  readonly columns: readonly Column[];
  readonly assumption?: Assumption | undefined;
}

/** The columns that may key state. */
export const KEYS: readonly Column[] = [
  { name: "room", type: "string" },
  { name: "account", type: "string" },
  { name: "topic", type: "string" },
  { name: "slot", type: "number" },
];
/**
 * Generates a client's send to one node or all nodes of a role.
 *
 * @param reply The columns of the reply being handled, or undefined at the start of an operation.
 */
export function clientSend(
  random: Random,
  { name, role, columns, assumption }: Entry,
  reply: ReadonlyMap<string, Column> | undefined,
): Statement {
  const drawn = columns.map((column): readonly [string, Term] => {
    if (column.name === "op") return ["op", { type: "string", code: reply === undefined ? "op" : "m.op" }];
    if (column.name === "client") return ["client", { type: "string", code: "this.self.id" }];
    return [column.name, clientValue(random, column, reply)];
  });
  const payload = satisfyAssumption(assumption, drawn);
  const one = lower(role?.name ?? "");
  const nodes = role?.nodes ?? 1;
  if (nodes === 1 || random.chance(0.5)) {
    const send: Statement = { code: `${one}.${name}(#0);`, args: [record([], payload)] };
    return { code: `for (const ${one} of this.${one}s) {{0}}`, blocks: [[send]] };
  }
  const node = reply === undefined ? `\${String((n % 2) + 1)}` : String(random.between(1, 2));
  return { code: `this.${one}s.at(\`${one}-${node}\`).${name}(#0);`, args: [record([], payload)] };
}

/** Picks from a small set of values, so that operations conflict. */
function clientValue(random: Random, { name, type }: Column, reply: ReadonlyMap<string, Column> | undefined): Term {
  const isKey = KEYS.some((one) => one.name === name);
  switch (type) {
    case "string":
      if (random.chance(isKey ? 0.1 : 0.25)) return { type, code: reply === undefined ? "op" : "m.op" };
      if (random.chance(0.15)) return { type, code: "this.self.id" };
      if (reply !== undefined) return { type, code: random.pick([`"k0"`, `"k1"`]) };
      return {
        type,
        code: random.pick(["`k${String(n % 2)}`", "`k${String((n + 1) % 2)}`", `"k1"`, "`k${String(n % 3)}`"]),
      };
    case "number":
      if (reply?.has("count") === true && random.chance(0.4)) return { type, code: "m.count" };
      if (reply !== undefined) return { type, code: random.pick(["0", "1", "3"]) };
      return { type, code: random.pick(["n % 3", "n", "n % 2", "2", "4 - n"]) };
    case "boolean":
      return { type, code: "true" };
    case "strings":
      return { type, code: `["k0"]` };
  }
}
