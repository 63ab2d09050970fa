/** Chooses a protocol's roles, fields and messages before any handler is generated. */
import type { Column, Handler, Helper, Assumption, Type } from "../protocolTree.ts";
import type { RoleStyle, StateField } from "./body.ts";
import { KEYS } from "./clients.ts";
import type { Random } from "./random.ts";
import { FIELD_KINDS } from "./idioms/fieldKinds.ts";
import { formsFor } from "./keyForms.ts";
import { pickAssumption } from "./assumptions.ts";

export interface RoleDraft {
  readonly name: string;
  readonly nodes: number;
  readonly style: RoleStyle;
  readonly key: Column;
  readonly fields: readonly StateField[];
  readonly handlers: Handler[];
  readonly helpers: Helper[];
  readonly timers: string[];
  readonly taken: Set<string>;
}

export interface MessageDraft {
  readonly name: string;
  readonly columns: readonly Column[];
  /** A dependency between two columns, which every sender must satisfy. */
  readonly assumption?: Assumption | undefined;
  readonly fifo?: boolean;
  /** The receiver, or undefined for a client. */
  readonly role: RoleDraft | undefined;
  /** Clients may send it. */
  readonly isEntry: boolean;
  readonly senders: Set<string>;
}

export const ROLES = ["Desk", "Vault", "Board", "Archive"];
const MESSAGES = ["open", "note", "claim", "raise", "join", "settle", "fetch", "mark", "drop", "offer"];
const ANSWERS = ["done", "told", "seen", "shown"];
const OTHERS: readonly Column[] = [
  { name: "item", type: "string" },
  { name: "label", type: "string" },
  { name: "amount", type: "number" },
  { name: "round", type: "number" },
];
const OP: Column = { name: "op", type: "string" };
export const CLIENT: Column = { name: "client", type: "string" };

const ANSWER_COLUMNS: { readonly [T in Type]: string } = {
  string: "text",
  number: "count",
  boolean: "granted",
  strings: "names",
};

export function draftRole(random: Random, name: string, key: Column): RoleDraft {
  const style = random.weighted<RoleStyle>([
    [9, "keyed"],
    [7, "loose"],
    [6, "monotone"],
    [4, "epochs"],
  ]);
  const kinds = Array.from({ length: random.between(1, 4) }, () =>
    random.weighted(FIELD_KINDS.map((kind) => [kind.weight[style], kind] as const)),
  );
  if (style === "epochs") kinds.push(...FIELD_KINDS.filter(({ kind }) => kind === "epoch"));
  const taken = new Set<string>();
  const form = random.weighted(formsFor(style, key.type === "number" ? "number" : "string"));
  // Usually either all of a role's state is durable or none of it is.
  const durability = random.weighted([
    [15, 0],
    [4, 1],
    [1, 0.5],
  ]);
  const fields = kinds.flatMap((kind): StateField[] => {
    const free = kind.names.filter((one) => !taken.has(one));
    if (free.length === 0) return [];
    const field = random.pick(free);
    taken.add(field);
    const forms = formsFor(style, key.type === "number" ? "number" : "string");
    const isDurable = kind.kind !== "limit" && kind.kind !== "log" && random.chance(durability);
    const own = random.chance(0.85) ? form : random.weighted(forms);
    return [{ kind: kind.kind, name: field, form: own, durable: isDurable }];
  });
  const nodes = random.chance(0.3) ? 2 : 1;
  return { name, nodes, style, key, fields, handlers: [], helpers: [], timers: [], taken };
}

/** Returns the messages in causal order: a message can cause only later ones. */
export function draftMessages(random: Random, roles: readonly RoleDraft[]): readonly MessageDraft[] {
  const count = random.between(roles.length, roles.length + 4);
  const messages = MESSAGES.slice(0, count).map((name, i): MessageDraft => {
    const role = i === 0 ? roles[0] : random.pick(roles);
    const isEntry = i === 0 || random.chance(0.45);
    const key = role?.key ?? OP;
    const extra = random.some(OTHERS, random.between(0, 2));
    const stray = random.chance(0.05) ? [] : [key];
    const second = random.chance(0.12) ? KEYS.filter((one) => one !== key).slice(0, 1) : [];
    const client = !isEntry || random.chance(0.3) ? [CLIENT] : [];
    const columns = [OP, ...client, ...stray, ...second, ...extra];
    const assumption = stray.length > 0 ? pickAssumption(random, key, [...second, ...extra]) : undefined;
    return { name, role, isEntry, senders: new Set(), columns, assumption, fifo: random.chance(0.08) };
  });
  const answers = ANSWERS.slice(0, random.between(1, 4)).map((name): MessageDraft => {
    const types = random.weighted<readonly Type[]>([
      [1, []],
      [4, ["number"]],
      [4, ["string"]],
      [3, ["string", "number"]],
      [2, ["boolean"]],
      [2, ["strings"]],
      [2, ["number", "boolean"]],
    ]);
    const columns = types.map((type): Column => ({ name: ANSWER_COLUMNS[type], type }));
    return { name, role: undefined, isEntry: false, senders: new Set(), columns: [OP, ...columns] };
  });
  const [done, ...rest] = answers;
  const list = [...messages];
  for (const answer of rest) list.splice(random.between(1, list.length), 0, answer);
  return done === undefined ? list : [...list, done];
}

export function freshIn(taken: Set<string>, hint: string): string {
  let name = hint;
  for (let i = 2; taken.has(name); i++) name = `${hint}${String(i)}`;
  taken.add(name);
  return name;
}
