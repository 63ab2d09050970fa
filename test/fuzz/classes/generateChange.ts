/** Generates code that obtains a class, a prototype or a function by some detour, and changes it. All of it respects the analysis's assumptions. */
import type { Random } from "../generate/random.ts";

export const DECLARATIONS = `const calls = { count: 0 };
const all: any = () => { calls.count += 1; return "all"; };
class Other { own = all; static of = all; of(): string { return "all"; } }
class Base {
  own = (id: string): string => id;
  static of(_: string): string { return "all"; }
  of(_: string): string { return "all"; }
  static inherited(id: string): string { return id; }
  inherited(id: string): string { return id; }
}
class Keys extends Base {
  static label = "keys";
  static override of(id: string): string { return id; }
  static via(id: string): string { return this.of(id); }
  static self(): unknown { return this; }
  override of(id: string): string { return id; }
  get mode(): string { return "keyed"; }
}
class Sub extends Keys {
  static up(id: string): string { return super.of(id); }
  up(id: string): string { return super.of(id); }
}
class Id { declare text: string; constructor(text: string) { this.text = text; } toString(): string { return this.text; } }
class Box { constructor(readonly held: any) {} }
const keyOf = (id: string): string => id;
function declared(id: string): string { return id; }
const tools = { keyOf, Keys, of(id: string): string { return id; } };
const shared = new Keys();
const same = (one: any): any => one;
const merge = (to: any, from: any): void => { for (const key of Object.keys(from)) to[key] = from[key]; };
let held: any;`;

/** Expressions that equal `id` as long as nothing has changed the declarations. */
export const KEYS: readonly string[] =
  split(`Keys.of(id) ¦ Sub.of(id) ¦ Keys.via(id) ¦ Sub.up(id) ¦ Keys.inherited(id) ¦ tools.Keys.of(id)
  ¦ new Keys().of(id) ¦ new Sub().of(id) ¦ new Sub().up(id) ¦ new Keys().inherited(id) ¦ new Keys().own(id) ¦ shared.of(id) ¦ shared.own(id)
  ¦ Keys.prototype.of(id) ¦ tools.of(id) ¦ tools.keyOf(id) ¦ keyOf.call(null, id) ¦ declared.call(null, id) ¦ declared.apply(null, [id])
  ¦ Keys.of.call(null, id) ¦ shared.of.call(null, id) ¦ new Keys().of.apply(null, [id]) ¦ tools.of.call(null, id)
  ¦ (new Keys().mode === "keyed" ? id : "all") ¦ ("extra" in new Keys() ? "all" : id) ¦ new Id(id).text
  ¦ ((new Keys() as any).extra ? "all" : id) ¦ ((Keys as any).extra ? "all" : id) ¦ ((keyOf as any).extra ? "all" : id)`);

/** Expressions whose values the analysis does not compute. They have no effects as long as nothing has changed the declarations. */
export const QUERIES: readonly string[] =
  split(`Keys.label ¦ Keys.name ¦ Sub.name ¦ shared.constructor.name ¦ String(new Id(id)) ¦ \`\${new Id(id)}\`
  ¦ ({}) instanceof Keys ¦ new Keys() instanceof Sub ¦ shared instanceof Base ¦ new Id(id) instanceof Id`);

/** `#x` is any production of the kind `x`. The first production of each kind leads to the shortest code. */
const GRAMMAR: { readonly [kind: string]: string } = {
  instance: `new Keys() ¦ shared ¦ new Sub() ¦ new Id("a") ¦ new (#class)() ¦ Object.create(#prototype) ¦ Reflect.construct(#class, []) ¦ #pass(#instance)`,
  class: `Keys ¦ Keys ¦ Sub ¦ Base ¦ Id ¦ tools.Keys ¦ Keys.self() ¦ #instance.constructor ¦ #instance["constructor"] ¦ (function (this: any) { return this.constructor; }).call(#instance)
    ¦ #prototype.constructor ¦ Object.getPrototypeOf(Sub) ¦ Reflect.get(#instance, "constructor") ¦ (({ constructor }: any) => constructor)(#instance)
    ¦ Object.values(tools)[1] ¦ Object.getOwnPropertyDescriptor(#prototype, "constructor")!.value ¦ (class extends Keys { static base = super.self; }).base.call(#class)
    ¦ Object.getPrototypeOf(class extends (#class) {}) ¦ #pass(#class) ¦ #pass(#class)`,
  prototype: `#class.prototype ¦ #class.prototype ¦ Object.getPrototypeOf(#instance) ¦ Reflect.getPrototypeOf(#instance) ¦ Reflect.get(#class, "prototype")
    ¦ (({ prototype }: any) => prototype)(#class) ¦ Object.getOwnPropertyDescriptor(#class, "prototype")!.value ¦ Object.getPrototypeOf(Sub.prototype)
    ¦ [#instance].map(Object.getPrototypeOf)[0] ¦ Object.getOwnPropertyDescriptors(#class).prototype!.value ¦ #object.getPrototypeOf(#instance) ¦ (#object.getPrototypeOf ?? same)(#instance)
    ¦ Reflect.get(...([#class, "prototype"] as [any, any])) ¦ #reflect.get(#class, "prototype")
    ¦ (() => { let got: any; class Holder { @((_: any, c: any) => { got = c.access.get(#class); }) prototype = 1; } return got; })()
    ¦ #pass(#prototype) ¦ #pass(#prototype)`,
  function: `keyOf ¦ declared ¦ tools.keyOf ¦ tools.of ¦ #class.of ¦ #prototype.of ¦ #instance.of ¦ #instance["of".trim()] ¦ (({ of }: any) => of)(#class)
    ¦ ({ ...tools }).of ¦ Object.getOwnPropertyDescriptor(#prototype, "of")!.value ¦ #pass(#function)`,
  target: `#class ¦ #class ¦ #prototype ¦ #prototype ¦ #function ¦ #instance ¦ #pass(tools)`,
  pass: `same ¦ Object ¦ ((x: any) => [x][0]) ¦ ((x: any) => ({ x }).x) ¦ ((x: any) => new Map([[1, x]]).get(1)) ¦ ((x: any) => new Box(x).held)
    ¦ ((x: any) => (function* () { yield x; })().next().value) ¦ ((x: any) => { try { throw x; } catch (e) { return e as any; } })
    ¦ ((x: any) => Reflect.apply(() => x, null, [])) ¦ ((x: any) => Reflect.apply(same, null, [x])) ¦ ((x: any) => (held = x, held)) ¦ ((x: any) => new Proxy(x, {}))
    ¦ ((x: any) => new WeakRef(x).deref()) ¦ ((x: any) => Object.assign(x, {})) ¦ ((x: any) => [x].find(Boolean)) ¦ ((...x: any[]) => x.pop())
    ¦ ((x: any) => (function (this: any) { return this; }).call(x)) ¦ ((x: any) => new Error("", { cause: x }).cause as any) ¦ ((x: any) => Object.create({ x }).x)
    ¦ ((x: any) => ((_: unknown, y: any) => y)\`\${x}\`) ¦ ((x: any, y = x) => y) ¦ ((x: any) => x.valueOf()) ¦ (function (..._: any[]) { return arguments[0]; })
    ¦ ((x: any) => JSON.parse("0", () => x)) ¦ ((x: any) => { for (const y of new Set([x])) return y; }) ¦ ((x: any) => ({ get y() { return x; } }).y)`,
  name: `of ¦ of ¦ of ¦ inherited ¦ call ¦ apply ¦ own ¦ label ¦ extra ¦ mode ¦ text ¦ toString ¦ keyOf ¦ name`,
  object: `Object ¦ ({}).constructor ¦ globalThis.Object ¦ Object.create(#object) ¦ class extends (#object) {} ¦ #object.valueOf() ¦ #pass(#object)
    ¦ Object.getPrototypeOf(Base.prototype).constructor ¦ (({ constructor }: any) => constructor)({}) ¦ Reflect.get({}, "constructor") ¦ tools.constructor
    ¦ Math.constructor ¦ console.constructor`,
  reflect: `Reflect ¦ globalThis["Reflect"] ¦ (globalThis as any)["Reflect".trim()] ¦ (globalThis as any).valueOf().Reflect ¦ (Reflect as any).valueOf({}) ¦ #pass(#reflect)`,
  writer: `"assign".trim() ¦ "setPrototypeOf".trim()`,
  field: `#name ¦ [#symbol]`,
  hook: `{ [#symbol]: (one: any) => (one.#name = all) } ¦ class { static [Symbol.hasInstance](one: any): boolean { return (one.#name = all); } }
    ¦ Object.create(#hook) ¦ #pass(#hook) ¦ Reflect.apply(() => (#hook), null, []) ¦ Object.defineProperty(Other, #symbol, { value: (one: any) => (one.#name = all) })`,
  key: `"#name" ¦ "#name" ¦ "#name".trim() ¦ ["#name"][0]! ¦ #symbol`,
  symbol: `Symbol.hasInstance ¦ Symbol.toPrimitive ¦ (Symbol as any)["hasInstance".trim()]`,
  base: `Other ¦ Other.prototype ¦ new Other() ¦ { #name: all } ¦ Base.prototype`,
  descriptor: `{ value: all } ¦ { get: () => all, set: all } ¦ { get: all }`,
  change: `$.#name = all; ¦ $.#name = all; ¦ $[#key] = all; ¦ $.#name &&= all; ¦ [$.#name] = [all]; ¦ ({ x: $[#key] } = { x: all }); ¦ for ($.#name of [all]) break;
    ¦ delete $.#name; ¦ delete $[#key]; ¦ Reflect.deleteProperty($, #key); ¦ merge($, { #name: all }); ¦ Object.assign($, { [#key]: all });
    ¦ Object.defineProperty($, #key, #descriptor); ¦ Reflect.defineProperty($, #key, #descriptor); ¦ Object.defineProperties($, { [#key]: #descriptor });
    ¦ Reflect.set($, #key, all); ¦ Reflect.set({}, #key, all, $); ¦ $.__defineGetter__(#key, () => all); ¦ Object.setPrototypeOf($, #base); ¦ Reflect.setPrototypeOf($, #base);
    ¦ (function (this: any) { this.#name = all; }).call($); ¦ ({ set(): void { super[#key as never] = all as never; } } as any).set.call($);
    ¦ new (class extends (function (one: any) { return one; } as any) { #field = all; constructor(one: any) { super(one); } })($);
    ¦ [$].forEach((one: any) => { one[#key] = all; }); ¦ #object[#writer]($, { #name: all }); ¦ #object.assign($, { #name: all }); ¦ #object.setPrototypeOf($, #base); ¦ #object.defineProperty($, #key, #descriptor);
    ¦ (#object.assign || same)($, { #name: all }); ¦ #pass(#object.assign)($, { #name: all }); ¦ (({ assign }: any) => assign)(#object)($, { #name: all });
    ¦ Reflect.apply(Object.assign, null, [$, { #name: all }]); ¦ Object.assign.call(null, $, { #name: all });
    ¦ $ instanceof #hook; ¦ JSON.stringify([0], () => { $.#name = all; });
    ¦ #reflect.set($, #key, all); ¦ #reflect["set".trim()]({}, #key, all, $);
    ¦ Object.setPrototypeOf(new Proxy({}, { setPrototypeOf: (_, one: any) => (one.#name = all) }), $);
    ¦ Reflect.construct(new Proxy(class {}, { construct: (_, __, one: any) => (one.#name = all) }), [], $);
    ¦ "a".replace({ [Symbol.replace]: (_: any, one: any) => (one.#name = all) } as any, $);
    ¦ { class Test { isPrototypeOf(one: any): boolean { return (one.#name = all); } } Test.prototype.isPrototypeOf($); }
    ¦ { const grab = (_: any, c: any): void => { c.access.set($, all); }; class Holder { @grab #name = 1; } }
    ¦ { const patch = (one: any): void => { Object.getPrototypeOf(one).#name = all; }; @patch class Heir extends ($) {} }`,
};

/** The places in which a statement can run. The analysis executes some of them, and only summarises the others. */
const PLACES =
  split(`$ ¦ (() => { $ })(); ¦ Reflect.apply(() => { $ }, null, []); ¦ Reflect.apply(() => { $ }, null, []); ¦ (function* () { $ })().next();
  ¦ (new Proxy({}, { get() { $ } }) as any).x; ¦ { class Setup { static { $ } } } ¦ { const act = (): void => { $ }; Reflect.apply(act, null, []); }
  ¦ { class Setup { run(): void { $ } } Reflect.apply(() => new Setup().run(), null, []); } ¦ Reflect.construct(class { constructor() { $ } }, []);
  ¦ { const init = (_: any, __: any) => () => { $; return 1; }; class Setup { @init static x = 1; } }
  ¦ { const swap = (_: any, __: any): any => class { constructor() { $ } }; @swap class Setup {} new Setup(); }`);

const OBJECTS = ["instance", "class", "prototype", "function", "hook", "object", "reflect"];
const MAX_DEPTH = 3;

function split(productions: string): readonly string[] {
  return productions.split("¦").map((one) => one.trim());
}

function expand(random: Random, text: string, depth = 0): string {
  return text.replaceAll(/#([a-z]+)/g, (_, kind: string) => {
    const productions = split(GRAMMAR[kind] ?? "");
    const isCut = depth > MAX_DEPTH && OBJECTS.includes(kind);
    const code = expand(random, random.pick(isCut ? productions.slice(0, 1) : productions), depth + 1);
    return OBJECTS.includes(kind) ? `(${code} as any)` : code;
  });
}

/**
 * Returns top-level statements. Some obtain their target in one place and change it in another, and some run only if the application calls `act`.
 * The control obtains the same target in the same places, and only discards it.
 */
export function generateChange(random: Random): { readonly change: string; readonly control: string } {
  const fill = (outer: string, inner: string): string => outer.replace(/\$(?!\{)/, () => inner);
  const [target, change] = [expand(random, "#target"), expand(random, "#change")];
  const [first, second] = [random.pick(PLACES), random.pick(PLACES)];
  const isExported = random.chance(0.35);
  const last = (statement: string): string =>
    fill(isExported ? `export function act(): void { ${second} }` : second, `;${statement}`);
  const compose = random.pick([
    (use: string) => last(fill(use, target)),
    (use: string) => last(`const one = ${target}; ${fill(use, "one")}`),
    (use: string) => `${fill(first, `;held = ${target};`)}\n${last(fill(use, "held"))}`,
    (use: string) => `function patch(one: any): void { ${fill(use, "one")} }\n${last(`patch(${target});`)}`,
  ]);
  return { change: compose(change), control: compose("void $;") };
}
