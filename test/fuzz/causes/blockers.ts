/**
 * The blockers that authors write by accident, each in several spellings. They describe ordinary code, and must not
 * be adapted to what the compiler reports well.
 */
import { ts } from "ts-morph";
import type { Random } from "../generate/random.ts";
import { isForeign, keysAt, stateOf, variablesAt, type Place, type Value } from "./places.ts";

export const KINDS = ["alias", "counter", "read", "call"] as const;
export type Kind = (typeof KINDS)[number];

/** Ends each line that is the cause. A blocker in a new helper has two: the call and the helper. */
export const MARK = " // planted";

export interface Blocker {
  /** The lines at the chosen place. */
  readonly lines: readonly string[];
  /** New members of the role's class. */
  readonly members?: readonly string[];
  /** Writes a line for a second place, which is harmless without the first. */
  readonly elsewhere?: ((there: Site) => string) | undefined;
}

type Spellings = { readonly [spelling: string]: Blocker };

export interface Site {
  readonly place: Place;
  readonly checker: ts.TypeChecker;
  readonly random: Random;
  readonly root: string;
}

export const PACKAGE_TYPES = `declare module "vendor" {
  export function vendorReport(value: unknown): void;
  export function vendorScore(key: string | number): number;
  export function vendorLookUp(key: string | number): { score: number };
  export function vendorDefer(callback: () => void): void;
  export const vendorMetrics: { increment(name: string): void };
  export class VendorClient { send(value: unknown): boolean }
}
`;

/** Lists the spellings that fit a place, by name. */
export function spellingsOf(kind: Kind, site: Site): Spellings {
  return { alias: aliases, counter: counters, read: reads, call: calls }[kind](site);
}

function aliases(site: Site): Spellings {
  const { place, checker, random } = site;
  if (place.owner === undefined) return {};
  const fields = stateOf(checker, place.owner);
  const locals = variablesAt(checker, place).filter(({ node }) => node.getText().includes("this."));
  const key = keyAt(site);
  const entries = fields.flatMap(({ text, type }) => {
    const [keyType, valueType] =
      type.getSymbol()?.name === "Map" ? checker.getTypeArguments(type as ts.TypeReference) : [];
    const fitting = keysAt(checker, place).filter((candidate) => candidate.type === keyType);
    if (valueType === undefined || fitting.length === 0) return [];
    const index = random.pick(fitting).text;
    return [{ text: `${text}.get(${index})!`, type: valueType, map: text, index }];
  });
  const sources = [fields, locals, entries]
    .map((values: readonly Value[]) => values.filter(({ type }) => changeOf(checker, type) !== undefined))
    .filter((objects) => objects.length > 0);
  if (sources.length === 0) return {};
  const object = random.pick(random.pick(sources));
  const type = checker.typeToString(
    checker.getNonNullableType(object.type),
    place.next,
    ts.TypeFormatFlags.NoTruncation,
  );
  const change = changeOf(checker, object.type) ?? "";
  // Without a change through the new name, the protocol's own code changes the object.
  const changes = random.chance(0.5);
  const through = (name: (there: Site) => string): Blocker["elsewhere"] =>
    changes ? (there) => `{ const held = ${name(there)}; if (held !== undefined) held${change}; }` : undefined;
  const field = `private latest: ${type} | undefined = undefined;`;
  const entry = entries.find((candidate) => candidate === object);
  return {
    "second field": {
      members: [field],
      lines: [`this.latest = ${object.text};${MARK}`],
      elsewhere: through(() => "this.latest"),
    },
    "through a local": {
      members: [field],
      lines: [`const kept = ${object.text};`, `this.latest = kept;${MARK}`],
      elsewhere: through(() => "this.latest"),
    },
    "through a helper": {
      members: [field, `private keepLatest(value: ${type} | undefined): void { this.latest = value; }${MARK}`],
      lines: [`this.keepLatest(${object.text});${MARK}`],
      elsewhere: through(() => "this.latest"),
    },
    "second map": {
      members: [`private readonly secondIndex = new Map<string | number, ${type} | undefined>();`],
      lines: [`this.secondIndex.set(${key}, ${object.text});${MARK}`],
      elsewhere: through((there) => `this.secondIndex.get(${keyAt(there)})`),
    },
    "in a list": {
      members: [`private readonly recentOnes: (${type} | undefined)[] = [];`],
      lines: [`this.recentOnes.push(${object.text});${MARK}`],
      elsewhere: through(() => "this.recentOnes[0]"),
    },
    "in a record": {
      members: [`private checkpointed: { value: ${type} | undefined } = { value: undefined };`],
      lines: [`this.checkpointed = { value: ${object.text} };${MARK}`],
      elsewhere: through(() => "this.checkpointed.value"),
    },
    ...(entry && { "second key": { lines: [`${entry.map}.set(${entry.index} + 1, ${entry.text});${MARK}`] } }),
  };
}

/** Writes the end of an expression that changes an object of this type. */
function changeOf(checker: ts.TypeChecker, declared: ts.Type): string | undefined {
  const type = checker.getNonNullableType(declared);
  if (!(type.flags & ts.TypeFlags.Object)) return undefined;
  if (checker.isArrayType(type)) return ".pop()";
  if (type.getProperty("clear") !== undefined) return ".clear()";
  const number = type.getProperties().find((symbol) => checker.getTypeOfSymbol(symbol).flags & ts.TypeFlags.Number);
  return number && `.${number.name} += 1`;
}

function counters(site: Site): Spellings {
  if (site.place.owner === undefined) return {};
  const members = ["private served = 0;"];
  const observe = (value: string) => (there: Site) => dependOn(`${value} > 1000`, there);
  const elsewhere = observe("this.served");
  return {
    increment: { members, lines: [`this.served++;${MARK}`], elsewhere },
    "compound assignment": { members, lines: [`this.served += String(${keyAt(site)}).length;${MARK}`], elsewhere },
    assignment: { members, lines: [`this.served = (this.served + 1) % 4096;${MARK}`], elsewhere },
    "in a condition": { members, lines: [dependOn("++this.served > 1000", site) + MARK] },
    "through a local": {
      members,
      lines: [`const serialNumber = this.served++;${MARK}`, dependOn("serialNumber > 1000", site)],
    },
    "through a helper": {
      members: [...members, `private countServed(): void { this.served += 1; }${MARK}`],
      lines: [`this.countServed();${MARK}`],
      elsewhere,
    },
    "in a record": {
      members: ["private readonly usage = { served: 0, failed: 0 };"],
      lines: [`this.usage.served += 1;${MARK}`],
      elsewhere: observe("this.usage.served"),
    },
    "under a constant key": {
      members: ["private readonly usage = new Map<string, number>();"],
      lines: [`this.usage.set("served", (this.usage.get("served") ?? 0) + 1);${MARK}`],
      elsewhere: observe('(this.usage.get("served") ?? 0)'),
    },
  };
}

function reads(site: Site): Spellings {
  const { place, checker, random, root } = site;
  const { owner } = place;
  const foreign = owner ? stateOf(checker, owner).filter(({ field }) => isForeign(field, place, owner, root)) : [];
  const tests = foreign.flatMap((field) => testsOf(field, site));
  if (tests.length === 0) return {};
  const test = random.pick(tests);
  return {
    "in a condition": { lines: [dependOn(test, site) + MARK] },
    "through a local": { lines: [`const isBusy = ${test};${MARK}`, dependOn("isBusy", site)] },
    "through a helper": {
      members: [`private isBusy(): boolean { return ${test}; }${MARK}`],
      lines: [dependOn("this.isBusy()", site) + MARK],
    },
    "through a getter": {
      members: [`private get isBusy(): boolean { return ${test}; }${MARK}`],
      lines: [dependOn("this.isBusy", site) + MARK],
    },
  };
}

/** Lists conditions that read a value. */
function testsOf({ text, type }: Value, site: Site): readonly string[] {
  if (type.flags & ts.TypeFlags.Number) return [`${text} > 1000`];
  if (type.flags & ts.TypeFlags.Boolean) return [text];
  if (!(type.flags & ts.TypeFlags.Object)) return [`String(${text}) === "closed"`];
  return type.getProperties().flatMap((symbol) => {
    if (symbol.name === "has")
      return [`${text}.has(${keyAt(site, site.checker.getTypeArguments(type as ts.TypeReference)[0])})`];
    return site.checker.getTypeOfSymbol(symbol).flags & ts.TypeFlags.Number ? [`${text}.${symbol.name} > 1000`] : [];
  });
}

function calls(site: Site): Spellings {
  const { place, checker, random } = site;
  const key = keyAt(site);
  const anywhere = {
    function: { lines: [`vendorReport(${key});${MARK}`] },
    method: { lines: [`vendorMetrics.increment("requests");${MARK}`] },
    "new object": { lines: [`new VendorClient().send(${key});${MARK}`] },
    callback: { lines: [`vendorDefer(() => { String(${key}); });${MARK}`] },
    "in a condition": { lines: [dependOn(`vendorScore(${key}) > 1000`, site) + MARK] },
    "through a local": {
      lines: [`const rating = vendorLookUp(${key});${MARK}`, dependOn("rating.score > 1000", site)],
    },
    "built-in": { lines: [dependOn(`new DataView(new ArrayBuffer(8)).getUint8(0) > 100`, site) + MARK] },
  };
  if (place.owner === undefined) return anywhere;
  const state = stateOf(checker, place.owner);
  return {
    ...anywhere,
    ...(state.length > 0 && { "given the state": { lines: [`vendorReport(${random.pick(state).text});${MARK}`] } }),
    "stored number": {
      members: ["private rating = 0;"],
      lines: [`this.rating = vendorScore(${key});${MARK}`],
      elsewhere: (there) => dependOn("this.rating > 1000", there),
    },
    "stored object": {
      members: ["private rating = { score: 0 };"],
      lines: [`this.rating = vendorLookUp(${key});${MARK}`],
      elsewhere: (there) => dependOn("this.rating.score > 1000", there),
    },
    "stored entry": {
      members: ["private readonly ratings = new Map<string | number, { score: number }>();"],
      lines: [`this.ratings.set(${key}, vendorLookUp(${key}));${MARK}`],
      elsewhere: (there) => dependOn(`(this.ratings.get(${keyAt(there)})?.score ?? 0) > 1000`, there),
    },
  };
}

function keyAt({ checker, place, random }: Site, type?: ts.Type): string {
  const keys = keysAt(checker, place).filter((key) => type === undefined || key.type === type);
  return keys.length === 0 ? '"all"' : random.pick(keys).text;
}

/** Writes a line that skips some work if a condition holds: by a throw, by a return, or by guarding the next statement. */
function dependOn(condition: string, { place, checker, random }: Site): string {
  const enclosing = ts.findAncestor(place.next, ts.isFunctionLike);
  const signature = enclosing && checker.getSignatureFromDeclaration(enclosing);
  const isVoid = signature !== undefined && (signature.getReturnType().flags & ts.TypeFlags.Void) !== 0;
  return random.pick([
    `if (${condition}) throw new Error("busy");`,
    ...(isVoid ? [`if (${condition}) return;`] : []),
    ...(ts.isExpressionStatement(place.next) ? [`if (!(${condition}))`] : []),
  ]);
}
