/** Chooses a protocol's roles, fields and messages before any handler is generated. */
import type { Column, Handler, Helper, Promised, Type } from "../protocolTree.ts";
import type { Mood, StateField } from "./body.ts";
import { KEYS } from "./clients.ts";
import type { Dice } from "./dice.ts";
import { FIELD_KINDS } from "./idioms/fieldKinds.ts";
import { formsFor } from "./keyForms.ts";
import { promiseBetween } from "./promises.ts";

export interface RoleDraft {
  readonly name: string;
  readonly nodes: number;
  readonly mood: Mood;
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
  readonly promise?: Promised | undefined;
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

export function draftRole(dice: Dice, name: string, key: Column): RoleDraft {
  const mood = dice.weighted<Mood>([
    [9, "keyed"],
    [7, "loose"],
    [6, "growing"],
    [4, "epochs"],
  ]);
  const kinds = Array.from({ length: dice.between(1, 4) }, () =>
    dice.weighted(FIELD_KINDS.map((kind) => [kind.weight[mood], kind] as const)),
  );
  if (mood === "epochs") kinds.push(...FIELD_KINDS.filter(({ kind }) => kind === "epoch"));
  const taken = new Set<string>();
  const form = dice.weighted(formsFor(mood, key.type === "number" ? "number" : "string"));
  // Usually either all of a role's state is durable or none of it is.
  const durability = dice.weighted([
    [15, 0],
    [4, 1],
    [1, 0.5],
  ]);
  const fields = kinds.flatMap((kind): StateField[] => {
    const free = kind.names.filter((one) => !taken.has(one));
    if (free.length === 0) return [];
    const field = dice.pick(free);
    taken.add(field);
    const forms = formsFor(mood, key.type === "number" ? "number" : "string");
    const isKept = kind.kind !== "limit" && kind.kind !== "log" && dice.chance(durability);
    const own = dice.chance(0.85) ? form : dice.weighted(forms);
    const forget = dice.chance(0.12) ? kind.forget : undefined;
    return [{ kind: kind.kind, name: field, form: own, durable: isKept, forget }];
  });
  const nodes = dice.chance(0.3) ? 2 : 1;
  return { name, nodes, mood, key, fields, handlers: [], helpers: [], timers: [], taken };
}

/** Returns the messages in causal order: a message can cause only later ones. */
export function draftMessages(dice: Dice, roles: readonly RoleDraft[]): readonly MessageDraft[] {
  const count = dice.between(roles.length, roles.length + 4);
  const messages = MESSAGES.slice(0, count).map((name, i): MessageDraft => {
    const role = i === 0 ? roles[0] : dice.pick(roles);
    const isEntry = i === 0 || dice.chance(0.45);
    const key = role?.key ?? OP;
    const extra = dice.some(OTHERS, dice.between(0, 2));
    const stray = dice.chance(0.05) ? [] : [key];
    const second = dice.chance(0.12) ? KEYS.filter((one) => one !== key).slice(0, 1) : [];
    const client = !isEntry || dice.chance(0.3) ? [CLIENT] : [];
    const columns = [OP, ...client, ...stray, ...second, ...extra];
    const promise = stray.length > 0 ? promiseBetween(dice, key, [...second, ...extra]) : undefined;
    return { name, role, isEntry, senders: new Set(), columns, promise, fifo: dice.chance(0.08) };
  });
  const answers = ANSWERS.slice(0, dice.between(1, 4)).map((name): MessageDraft => {
    const types = dice.weighted<readonly Type[]>([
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
  for (const answer of rest) list.splice(dice.between(1, list.length), 0, answer);
  return done === undefined ? list : [...list, done];
}

export function freshIn(taken: Set<string>, wanted: string): string {
  let name = wanted;
  for (let i = 2; taken.has(name); i++) name = `${wanted}${String(i)}`;
  taken.add(name);
  return name;
}
