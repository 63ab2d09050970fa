/** Turns a derivation into a module with one role, and the messages for it. */
import { initialInterval } from "../../../decorators/conventions.ts";
import { COLUMNS, MEMBERS, MODULE, OBSERVATIONS } from "./declarations.ts";
import {
  enter,
  fits,
  HANDLER_SCOPE,
  simplest,
  variablesFor,
  type Derivation,
  type Scope,
  type Sketch,
} from "./derivation.ts";

export interface Message {
  readonly handler: string;
  /** The id of the sending client. */
  readonly from: string;
  /** An expression, so that each delivery gets fresh objects. */
  readonly payload: string;
}

/** A module that exports the roles `Server` and `Client`, each followed by the program's name. */
export interface FuzzedProgram {
  readonly name: string;
  readonly source: string;
  readonly messages: readonly Message[];
}

const RIVEN_NAMES =
  /\b(After|Counter|GrowMap|GrowSet|MaxReg|On|Once|Role|Tally|injective|journal|peers|pure|quorum|self|sink|timers)\b/g;

/** The handler of a message that stands for a firing of the constructor's interval. */
export const INTERVAL = initialInterval(1);

export const CLIENTS = ["a", "b"];

/** @param name Distinguishes the roles of programs that are compiled together. */
export function printProgram({ handlers, variant, isObserved, messages }: Sketch, name = ""): FuzzedProgram {
  const hoisted = { member: [] as string[], module: [] as string[] };
  let serial = 0;
  const print = (tree: Derivation, scope: Scope, isVariable: boolean, isDelimited: boolean): string => {
    if (!("children" in tree)) {
      const names = variablesFor(scope, { sort: tree.sort, isVariable });
      return names[tree.variable % names.length] ?? print(simplest(tree.sort), scope, false, isDelimited);
    }
    const { production, children } = tree;
    if (!fits(production, scope)) return print(simplest(tree.sort), scope, false, isDelimited);
    const suffix = production.template.includes("$") ? String(++serial) : "";
    const parts = production.texts.map((text, i) => {
      const [hole, child] = [production.holes[i], children[i]];
      const named = text.replaceAll("$site", suffix).replace(/\$([a-z]+)/g, `$1${suffix}`);
      return hole === undefined || child === undefined
        ? named
        : named + print(child, enter(scope, hole, suffix), hole.isVariable, hole.isDelimited);
    });
    const [text = "", place, declaration = ""] = parts.join("").split(/ @@(member|module) /);
    if (place === "member" || place === "module") hoisted[place].push(declaration);
    return tree.sort === "S" || production.isTight || isDelimited ? text : `(${text})`;
  };
  // In some programs, an interval of the constructor runs the last method, always on the same message.
  const timed = variant % 6 === 5 && handlers.length > 1 ? handlers.length - 1 : undefined;
  const methods = handlers.map((tree, i) => {
    const body = print(tree, HANDLER_SCOPE, false, true);
    return `${i === timed ? "private" : "@On()"} on${i}(m: Message, from: Ref<Client>): void { ${body} }`;
  });
  const own = [...methods, ...hoisted.member];
  const fields = mentioned(MEMBERS, [...own, ...(timed === undefined ? [] : ["this.clients"])], variant);
  const observed = mentioned(OBSERVATIONS, [...fields, ...own], 0).join(", ");
  const observer = `@On() look(m: Message, from: Ref<Client>): void { from.reply({ site: 0, value: [${observed}] }); }`;
  const members = [...fields, ...own, ...(isObserved ? [observer] : [])];
  const columns = Object.entries(COLUMNS).filter(
    ([column]) => column === "k" || new RegExp(`m\\.${column}\\b|\\b${column}: `).test(own.join()),
  );
  const payloadOf = (seed: number): string => {
    const properties = columns.flatMap(([column, [, ...values]]) => {
      const value = choose(values, seed, column);
      return value === "undefined" ? [] : [`${column}: ${value}`];
    });
    return `{ ${properties.join(", ")} }`;
  };
  const tick = `this.on${timed}(${payloadOf(variant)}, this.clients.at("a"))`;
  const rest = [
    ...hoisted.module,
    `interface Message { ${columns.map(([, [type]]) => type).join("; ")} }`,
    "@Role({ external: true }) export abstract class Client {",
    ...["reply", "notice"].map((message) => `abstract ${message}(m: { site: number; value: unknown }): void;`),
    "}",
    "@Role() export class Server {",
    ...members,
    ...(timed === undefined ? [] : [`private readonly ticker = void setInterval(() => ${tick}, 5000);`]),
    "}",
  ];
  const declarations = mentioned(MODULE, rest, variant);
  const lines = [
    `import { ${[...new Set([...declarations, ...rest].join().match(RIVEN_NAMES))].join(", ")}, type Ref } from "riven";`,
    ...declarations,
    ...rest,
  ];
  return {
    name,
    source: lines.join("\n").replace(/\b(Client|Server)\b/g, `$1${name}`),
    messages: [...messages, ...(isObserved ? messages.slice(0, 4) : [])].map((seed, i) => {
      const number = seed % handlers.length;
      return {
        handler: i >= messages.length ? "look" : number === timed ? INTERVAL : `on${number}`,
        from: choose(CLIENTS, seed + i, "from"),
        payload: payloadOf(seed),
      };
    }),
  };
}

/** Chooses by a hash, so that the choice for one name survives when shrinking removes another. */
function choose(all: readonly string[], seed: number, name: string): string {
  let hash = seed;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ (hash >>> 15) ^ name.charCodeAt(i), 0x9e3779b1);
  return all[seed === 0 ? 0 : (hash >>> 12) % all.length] ?? "";
}

/** Lists the declarations that the texts mention, directly or through each other. */
function mentioned(declarations: typeof MODULE, texts: readonly string[], variant: number): readonly string[] {
  const mention = declarations === MODULE ? /\w+/g : /(?<=this\.|this\["|x\d+\.)\w+|\w+(?=: [xy]\d+)/g;
  const found = new Map<string, string>();
  const pending = [...texts];
  for (const text of pending)
    for (const name of text.match(mention) ?? []) {
      if (found.has(name) || !Object.hasOwn(declarations, name)) continue;
      const declaration = choose([declarations[name] ?? []].flat(), variant, name);
      found.set(name, declaration);
      pending.push(declaration);
    }
  return Object.keys(declarations).flatMap((name) => found.get(name) ?? []);
}

export function fileOf({ name }: FuzzedProgram): string {
  return `program${name}.ts`;
}

export function printMessage({ handler, from, payload }: Message): string {
  return `${handler}(${payload}) from ${JSON.stringify(from)}`;
}
