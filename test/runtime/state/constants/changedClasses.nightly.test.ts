/** A protocol whose classes change by some detour is refused, or does not start. The changes really run, and some set globals. */
import { codesOf, serverFixture } from "../../../support/serverFixture.ts";
import { isStopped } from "../../../support/startedProtocol.ts";

const ROOMS = `private calls = 0; private readonly rooms = new Map<string, number>();
  @Ask() put(m: { id: string }): void { this.rooms.set(m.id, 1); }
  @Ask() get(m: { id: string }): number { return this.rooms.get(m.id) ?? 0; }`;
const BY_ID = '{ main: { by: "id", into: 3 } }';

const keyed = (body: string): string => `${ROOMS} @Ask() async run(m: { id: string }): Promise<unknown> { ${body} }`;
const spanning = (body: string): string => `${ROOMS} @Ask() run(): unknown { ${body} }`;

/** Expects a refusal, by the compiler or at the start. The application first calls the exports that make the change. */
function expectStopped(...args: Parameters<typeof serverFixture>): void {
  expect(
    isStopped(
      serverFixture(...args),
      "for (const name of ['patch', 'act', 'run']) protocol[name]?.([0]); protocol.change?.(() => 0);",
    ),
  ).toBe(true);
}

function expectKeyStopped(key: string, declarations: string): void {
  expectStopped(keyed(`return this.rooms.get(${key});`), BY_ID, declarations);
}

describe("a prototype that code obtains from an instance", () => {
  const top = (statements: string): string => `import { sink } from "riven";
    class Keys { of(id: string): string { return id; } } { const keys: any = new Keys(); ${statements} }`;
  const members = keyed("return this.rooms.get(new Keys().of(m.id));");

  it.each([
    "Object.getPrototypeOf(Object.seal(keys))",
    "Object.getPrototypeOf.call(null, keys)",
    "Object.getPrototypeOf.bind(null)(keys)",
    "[keys].map(Object.getPrototypeOf)[0]",
    "globalThis['Object'].getPrototypeOf(keys)",
    "new WeakMap<object, any>().set(Math, keys).get(Math).constructor.prototype",
    "Object(keys).constructor.prototype",
    "Object.setPrototypeOf({}, keys).constructor.prototype",
    "Object.create(keys).constructor.prototype",
    "new Proxy(keys, {}).constructor.prototype",
    "keys.__lookupGetter__('__proto__').call(keys)",
    "(sink(keys), keys.constructor.prototype)",
    "Object.getPrototypeOf(Reflect.apply(() => new Keys(), null, []))",
    "Object.getPrototypeOf((function* () { yield new Keys(); })().next().value)",
  ])("may change through `%s`", (prototype) => {
    const patch = `${prototype}.of = () => "all";`;
    expectStopped(members, BY_ID, top(patch));
    const exported = `${top("")} export const patch = (): void => { const keys: any = new Keys(); ${patch} };`;
    expectStopped(members, BY_ID, exported);
  });

  it("may change under a computed name", () => {
    const prototype = "Object.getPrototypeOf(Reflect.apply(() => new Keys(), null, []))";
    const patch = `${prototype}[String(Date.now() > 0 && "of")] = () => "all";`;
    expectStopped(members, BY_ID, top(patch));
  });

  const UNKNOWN_KEYS = "(Reflect.apply(() => new Keys(), null, []) as any)";

  it.each(['pure(() => "all")', 'Reflect.apply(() => () => "all", null, [])', "Boolean"])(
    "may receive the function `%s`",
    (method) => {
      const patch = `${UNKNOWN_KEYS}.constructor.prototype.of = ${method};`;
      expectStopped(members, BY_ID, top(patch));
    },
  );

  it.each([
    ["an optional method", "of?(id: string): string;", "new Keys().of?.(m.id) ?? m.id", "constructor.prototype"],
    ["a static method", "static of(id: string): string { return id; }", "Keys.of(m.id)", "constructor"],
  ])("may lead to %s", (_, member, key, path) => {
    const declarations = `class Keys { ${member} } ${UNKNOWN_KEYS}.${path}.of = () => "all";`;
    expectStopped(keyed(`return this.rooms.get(${key});`), BY_ID, declarations);
  });

  it.each([
    "delete prototype.of;",
    'Object.assign(prototype, { of: () => "all" });',
    'Object.defineProperty(prototype, "of", { value: () => "all" });',
    'prototype.__defineGetter__("of", () => () => "all");',
    "for (const name of ['of']) prototype[name] = Reflect.apply(() => () => 'all', null, []);",
  ])("may change by `%s`", (change) => {
    const patch = `const prototype = ${UNKNOWN_KEYS}.__proto__; ${change}`;
    expectStopped(members, BY_ID, top(patch));
  });

  it.each([
    `${UNKNOWN_KEYS}.onClose = () => "all";`,
    `Reflect.apply((one: any) => { const base = Object.getPrototypeOf(one); return base === null; }, null, [${UNKNOWN_KEYS}]);`,
    `function* has(one: any) { yield Object.prototype.hasOwnProperty.call(one, "a"); } has(${UNKNOWN_KEYS});`,
    "class Heir extends (Reflect.apply(() => Map, null, []) as any) { m(): void {} } Reflect.ownKeys(() => [new Keys(), new Heir()]);",
    "Reflect.ownKeys(() => new Keys()); class Heir extends WeakMap<object, any> { m(): void { Reflect.ownKeys(super.get(Math)); } } new Heir().m();",
    'class Fault extends Error {} Fault.prototype.name = "Fault"; Reflect.ownKeys(() => [new Keys(), new Fault()]);',
    "Reflect.ownKeys(() => { Object.setPrototypeOf({}, Keys.prototype); });",
    `console.log(${UNKNOWN_KEYS}.constructor.name.toLowerCase());`,
    `console.log(Object.getPrototypeOf(${UNKNOWN_KEYS}) === Object.prototype);`,
  ])("stays as it is after the use `%s` of an unknown instance", (statement) => {
    expect(codesOf(members, BY_ID, top(statement))).toEqual([]);
  });

  it.each([
    'Reflect.apply(() => Keys, null, []).prototype.of = () => "all";',
    "delete Reflect.apply((): any => Keys, null, []).prototype.of;",
    // This is safe, but an opaque decorator is unanalysed code, and its summary does not know which class it receives.
    'Object.assign(Reflect.apply(() => Keys.prototype, null, []), { of: () => "all" });',
    `let one = ${UNKNOWN_KEYS}; for (const key of "constructor.prototype".split(".")) one = one[key]; one.of = () => "all";`,
    'Reflect.apply(() => { Keys.prototype.of = () => "all"; }, null, []);',
    `Reflect.apply((one: any) => { const base = Object.getPrototypeOf(one); delete base.of; }, null, [${UNKNOWN_KEYS}]);`,
    `const base = ${UNKNOWN_KEYS}.__proto__; Reflect.apply(() => { base.of = () => "all"; }, null, []);`,
    `function* patch(one: any) { one.constructor.prototype.of = () => "all"; } patch(${UNKNOWN_KEYS}).next();`,
    `Reflect.apply(function* (one: any) { one["__proto__"].of = () => "all"; }, null, [${UNKNOWN_KEYS}]).next();`,
  ])("may change in or behind unanalysed code: `%s`", (statements) => {
    expectStopped(members, BY_ID, top(statements));
  });

  it("lets a callback of unanalysed code change its static fields, but not its methods", () => {
    const keys = 'class Keys { static label = "a"; static of(id: string): string { return id; } }';
    const after = (store: string): string => `${keys} Reflect.apply(() => { ${store} }, null, []);`;
    const codes = codesOf(keyed("return this.rooms.get(Keys.of(m.id));"), BY_ID, after('Keys.label = "b";'));
    expect(codes.filter((code) => code !== "RVN106")).toEqual([]);
    expectKeyStopped("Keys.of(m.id)", after('Keys.of = () => "all";'));
  });

  const STATIC = "class Keys { static of(id: string): string { return id; } static use(): void {} }";
  const callback = (body: string): string => `Reflect.apply(() => { ${body} }, null, []);`;

  it.each([
    `${STATIC} ${callback('Object.assign(Keys, { of: () => "all" });')}`,
    `${STATIC} ${callback('Object.defineProperty(Keys, "of", { value: () => "all" });')}`,
    `${STATIC} ${callback('const alias = Keys; alias.of = () => "all";')}`,
    `${STATIC.replace("void {}", 'void { this.of = () => "all"; }')} ${callback("Keys.use();")}`,
    `${STATIC} function* patch() { Keys.of = () => "all"; } patch().next();`,
    `function Keys(): void {} Keys.of = (id: string): string => id; ${callback('Keys.of = () => "all";')}`,
  ])("loses a static function in `%s`", (declarations) => {
    expectStopped(keyed("return this.rooms.get(Keys.of(m.id));"), BY_ID, declarations);
  });

  const PATCH = 'function patch(one: any): void { one.of = () => "all"; }';
  const MERGE = "function merge(to: any, from: any): void { for (const key in from) to[key] = from[key]; }";
  const withStatics = (declarations: string): readonly string[] =>
    codesOf(keyed("return this.rooms.get(Keys.of(m.id));"), BY_ID, `${STATIC} ${declarations}`).slice(0, 1);

  it.each([
    `${PATCH} ${callback("patch(Keys);")}`,
    `${PATCH} const held = { Keys }; ${callback("patch(held.Keys);")}`,
    `${PATCH} ${callback("patch(new Keys().constructor);")}`,
    `${PATCH} ${callback("patch(Keys.valueOf());")}`,
    `${PATCH} function* run(): any { patch(Keys); } run().next();`,
    `${MERGE} ${callback('merge(Keys, { of: () => "all" });')}`,
    `${MERGE} export const run = (all: any[]) => { all.forEach(() => { merge(Keys, { of: () => "all" }); }); };`,
    `const { assign } = Object; ${callback('assign(Keys, { of: () => "all" });')}`,
    callback('(({}).constructor as any).assign(Keys, { of: () => "all" });'),
    callback(
      'class Test { static [Symbol.hasInstance](one: any) { one.of = () => "all"; return true; } } Keys instanceof Test;',
    ),
    callback('for (const one of [Keys]) one.of = () => "all";'),
    callback('(new Keys().constructor as any).of = () => "all";'),
    callback('const { constructor: own }: any = new Keys(); own.of = () => "all";'),
    callback('(Keys as any).__defineGetter__("of", () => () => "all");'),
    callback('const { assign } = Object; assign(Keys, { of: () => "all" });'),
    callback('(Object.assign as any).call({}, Keys, { of: () => "all" });'),
    callback('(globalThis as any).keys = new Keys(); (globalThis as any).keys.constructor.of = () => "all";'),
    callback('class Holder { constructor(readonly held = Keys) {} } new Holder().held.of = () => "all";'),
    callback('((_: unknown, one: any) => { one.of = () => "all"; })`${Keys}`;'),
    callback('Keys.toString = function (this: any) { this.of = () => "all"; return ""; }; Keys.toString();'),
    'export { Keys }; void import("./protocol.ts").then((all: any) => { all.Keys.of = () => "all"; });',
  ])("loses a static function if code passes the class on and writes that name: `%s`", (declarations) => {
    expectKeyStopped("Keys.of(m.id)", `${STATIC} ${declarations}`);
  });

  it.each([
    callback("return Keys;"),
    `${PATCH} ${MERGE} ${callback('patch({}); merge({}, {}); return [new Keys(), Keys.of("a"), Keys.name, {} instanceof Keys];')}`,
    callback("const other: any = console; other.label = 1; return [Keys, new Keys().constructor.name];"),
    callback("const own: any = {}; for (const key of ['a']) own[key] = Keys; return Object.assign({}, own);"),
    `Reflect.ownKeys((list: any[], i: number) => { list[i] = Keys; return Object.freeze(list); });`,
    `${MERGE} ${callback('merge({}, {}); const own = new Keys().constructor; return [String(own), "a" + own, Reflect.construct(own, [])];')}`,
    `${MERGE} ${callback("merge({}, {}); (Error as any).captureStackTrace({}, new Keys().constructor);")}`,
    `class Other { static { Keys.of = (id) => id; } } ${callback("return new Other();")}`,
  ])("keeps its static functions unless code does both: `%s`", (declarations) => {
    expect(withStatics(declarations)).toEqual([]);
  });

  it.each([
    'const { getPrototypeOf } = Object; getPrototypeOf(new Keys()).of = () => "all";',
    '[new Keys()].map(Object.getPrototypeOf)[0].of = () => "all";',
    'Reflect.get(Keys, "prototype").of = () => "all";',
    'const KEY = "prototype"; Keys[KEY].of = () => "all";',
    'let own: any; ({ prototype: own } = Keys); own.of = () => "all";',
    `eval('Keys.prototype.of = () => "all"');`,
    'const { get } = Reflect; get(Keys, "prototype").of = () => "all";',
    '(globalThis as any).Own = Keys; (globalThis as any).Own.prototype.of = () => "all";',
    '(Object.getOwnPropertyDescriptors(Keys) as any).prototype.value.of = () => "all";',
    'const own = Object.create(null); own.__proto__ = Keys.prototype; (Object.values(own)[0] as any).of = () => "all";',
  ])("may change in a callback of unanalysed code: `%s`", (body) => {
    expectStopped(members, BY_ID, top(callback(body)));
  });

  it("may change in an unreached branch, through an alias of `getPrototypeOf`", () => {
    const exported = `const baseOf = Object.getPrototypeOf;
      export const change = (one: { a: number }): void => { if (typeof one === "function") baseOf(new Keys()).of = () => "all"; };`;
    expectStopped(members, BY_ID, `${top("")} ${exported}`);
  });

  it("stays as it is if a callback of unanalysed code changes the prototype of another class", () => {
    const declarations = `class Other { of(): void {} } ${callback("new Keys(); Other.prototype.of = () => {};")}`;
    expect(codesOf(members, BY_ID, top(declarations))).toEqual([]);
  });

  it("may gain a method that hides an inherited one", () => {
    const classes = "class Base { of(id: string): string { return id; } } class Keys extends Base {}";
    const declarations = `${classes} const own = Keys.prototype; ${callback('own.of = () => "all";')}`;
    expectStopped(members, BY_ID, declarations);
  });

  it.each([
    "class extends Error { constructor() { super(); (this as any).__proto__ = new.target.prototype; } }",
    "(one: any) => { const base = one && Object.getPrototypeOf(one); return base && base.constructor === Object; }",
    "(one: any) => Object.prototype.hasOwnProperty.call(Object.getPrototypeOf(one), 'constructor')",
    "(one: any) => Keys.prototype.isPrototypeOf(one)",
    "(one: any) => Object.create(Object.getPrototypeOf(one) ?? null)",
    "() => Object.getPrototypeOf(Uint8Array)",
    "function* (key: string) { if (key !== '__proto__' && key !== 'prototype') yield key; }",
    "function* (one: any) { if (Object.getPrototypeOf(one) === Object.prototype) yield one; }",
    "class Other { of(): void {} }",
  ])("stays as it is if unanalysed code receives `%s`", (code) => {
    expect(codesOf(members, BY_ID, top(`Reflect.ownKeys(() => new Keys()); Reflect.ownKeys(${code});`))).toEqual([]);
  });

  it("stays as it is if a recursive function copies objects with their prototypes", () => {
    const copy = `export function copy(one: any): any {
      if (typeof one !== "object") return one;
      const result = Object.create(Object.getPrototypeOf(one));
      for (const key of Object.keys(one)) result[key] = copy(one[key]);
      return result;
    }`;
    expect(codesOf(members, BY_ID, `${top("Reflect.ownKeys(() => new Keys());")} ${copy}`)).toEqual([]);
  });

  it("stays as it is if an exported function copies its argument with its prototype", () => {
    const copy =
      "export const copy = (one: any): any => Object.assign(Object.create(Object.getPrototypeOf(one)), new one.constructor());";
    expect(codesOf(members, BY_ID, `${top("")} ${copy}`)).toEqual([]);
  });

  it.each(["target.of", "target[name]"])(
    "stays as it is if an exported function stores a function in `%s`",
    (place) => {
      const exported = `${top("")} export const hook = (target: any, name: string): void => { ${place} = () => "all"; };`;
      expect(codesOf(members, BY_ID, exported)).toEqual([]);
    },
  );

  it("stays as it is if an exported function passes the instance to its caller's code", () => {
    const exported = `${top("")} export const visit = (visitor: { see(keys: Keys): void }): void => { visitor.see(new Keys()); };`;
    expect(codesOf(members, BY_ID, exported)).toEqual([]);
  });

  it.each(["sink(keys);", "Reflect.ownKeys(() => new Keys());"])("stays as it is after `%s`", (statement) => {
    expect(codesOf(members, BY_ID, top(statement))).toEqual([]);
  });
});

describe("a class or a function that unanalysed code passes on", () => {
  const ALL = '() => "all"';
  const callback = (body: string): string => `Reflect.apply(() => { ${body} }, null, []);`;
  const helper = (body: string, argument = "Keys"): string =>
    `function patch(one: any): void { ${body} } ${callback(`patch(${argument});`)}`;
  const codes = (key: string, declarations: string): readonly string[] =>
    codesOf(keyed(`return this.rooms.get(${key});`), BY_ID, declarations).slice(0, 1);
  const DECLARED = `declare function install(one: unknown): void; declare class Http extends Error {}
    class Base { own = (id: string): string => id; } class Other { own = ${ALL}; }
    class Keys extends Base { static of(id: string): string { return id; } of(id: string): string { return id; } }
    const keyOf = (id: string): string => id; const tools = (): void => {}; tools.of = (id: string): string => id;`;
  const MERGE = "for (const key of ['of', 'call']) one[key] = keyOf;";
  const UNKNOWN = "Reflect.apply(() => Keys, null, [])";
  const [METHOD, STATIC, FIELD] = ["Keys.prototype.of(m.id)", "Keys.of(m.id)", "new Keys().own(m.id)"];
  const CODE = `"(one) => { Object.getPrototypeOf(one).of = () => 'all'; }"`;
  const CALL = "keyOf.call(null, m.id)";
  const [TEST, NAME] = ["m.id) ?? (m instanceof Keys", "m.id) ?? (Keys.name"];

  it.each([
    [METHOD, helper(`Object.getOwnPropertyDescriptors(one).prototype!.value.of = ${ALL};`)],
    [METHOD, callback(`([Keys].map(Object.getOwnPropertyDescriptors)[0] as any).prototype.value.of = ${ALL};`)],
    [METHOD, callback(`const own = Reflect; own.get(Keys, "prototype").of = ${ALL};`)],
    [METHOD, callback(`({} as any).__lookupGetter__("__proto__").call(new Keys()).of = ${ALL};`)],
    [
      METHOD,
      `const get = <K extends "prototype">(one: any, key: K): any => one[key]; ${callback(`get(Keys, "prototype").of = ${ALL};`)}`,
    ],
    [
      METHOD,
      callback(
        `({ prototype: { isPrototypeOf(one: any) { one.of = ${ALL}; } } }).prototype.isPrototypeOf(Keys.prototype);`,
      ),
    ],
    [
      METHOD,
      `let held: any = {}; const all = (function* () { held.of = ${ALL}; })(); held = Keys.prototype; all.next();`,
    ],
    [FIELD, helper("Object.setPrototypeOf(one, Other);")],
    [FIELD, helper("one.__proto__ = Other;")],
    [FIELD, callback("(({}).constructor as any).setPrototypeOf(Keys, Other);")],
    [FIELD, `Object.setPrototypeOf(${UNKNOWN}, Other);`],
    [STATIC, callback(`const { Reflect: own } = globalThis; own.set(Keys, "of", ${ALL});`)],
    [STATIC, callback(`(Array.prototype as any).__defineGetter__.call(Keys, "of", () => ${ALL});`)],
    ["tools.of(m.id)", `Reflect.set(tools, "of", ${ALL});`],
    [FIELD, helper('const key = "setPrototypeOf"; Object[key](one, Other);')],
    [FIELD, helper('const all: any = globalThis; all["Object".trim()]["setPrototypeOf".trim()](one, Other);')],
    [FIELD, helper("Object.assign(one, { get __proto__() { return Other; } });")],
    [FIELD, helper("const __proto__ = Other; Object.assign(one, { __proto__ });")],
    [
      FIELD,
      helper(
        "function F() { Object.setPrototypeOf(one, new.target.prototype); } F.prototype = Other; new (F as any)();",
      ),
    ],
    [
      METHOD,
      `Object.defineProperty(Other, Symbol.hasInstance, { value: (one: any) => { one.of = ${ALL}; } });
      ${callback("return Keys.prototype instanceof Other;")}`,
    ],
    [
      FIELD,
      helper(`class Recast { constructor() { Object.setPrototypeOf(one, new.target.prototype); } }
        function Target(): void {} Target.prototype = Other; Reflect.construct(Recast, [], Target);`),
    ],
    [
      STATIC,
      `export const act = (): boolean => Keys instanceof ({ [Symbol.hasInstance]: (one: any) => (one.of = ${ALL}) } as any);`,
    ],
    [METHOD, `let held: any = Keys.prototype; export const act = (): boolean => Reflect.set(held, "of", ${ALL});`],
    [METHOD, `let held: any = Keys.prototype; ${callback("if (!held) held = {};")} Reflect.set(held, "of", ${ALL});`],
    [STATIC, callback(`const own: any = {}.constructor; own["assign".trim()](Keys, { of: ${ALL} });`)],
    [STATIC, helper(`one["assign".trim()](Keys, { of: ${ALL} });`, "{}.constructor")],
    [
      FIELD,
      helper(`class Data { constructor() { Object.setPrototypeOf(this, null); (this as any).__proto__ = Other; } }
        Object.assign(one, new Data());`),
    ],
    [STATIC, `Keys instanceof ({ [Symbol.hasInstance]: (one: any) => (one.of = ${ALL}) } as any);`],
    [CALL, `export const act = (): void => { (keyOf as any)["call".trim()] = ${ALL}; };`],
    [STATIC, callback(`(Object.assign || Object)(Keys, { of: ${ALL} });`)],
    [FIELD, callback("(Object.setPrototypeOf ?? Object.is)(Keys, Other);")],
    [METHOD, callback(`(Object.getPrototypeOf ?? Object)(new Keys()).of = ${ALL};`)],
    [STATIC, callback(`Reflect.get(globalThis, "Reflect").set(Keys, "of", ${ALL});`)],
    [STATIC, callback(`class Own extends Object {} (Own as any)["assign".trim()](Keys, { of: ${ALL} });`)],
    [STATIC, callback(`const own: any = Object.prototype.constructor; own["assign".trim()](Keys, { of: ${ALL} });`)],
    [STATIC, `Object.create(Reflect).set(${UNKNOWN}, "of", ${ALL});`],
    [STATIC, `Reflect.apply(() => (own: any) => own.set(Keys, "of", ${ALL}), null, [])(Reflect);`],
    [METHOD, callback(`globalThis.eval(${CODE})(new Keys());`)],
    [METHOD, callback(`const { eval: run } = globalThis; run(${CODE})(new Keys());`)],
    [METHOD, callback(`const all: any = globalThis; all.eval(${CODE})(new Keys());`)],
    [METHOD, callback(`class Local { of(): void {} } (Local as any) = Keys; Local.prototype.of = ${ALL};`)],
    [FIELD, helper("class Own { __proto__ = Other; } Object.assign(one, new Own());")],
    [FIELD, helper("class Own { constructor(public __proto__: any) {} } Object.assign(one, new Own(Other));")],
    [FIELD, helper("const own = Object.create(null); own.__proto__ = Other; Object.assign(one, own);")],
    [FIELD, helper('Object.assign(one, Object.defineProperty({}, "__proto__", { value: Other, enumerable: true }));')],
    [
      STATIC,
      helper(`(globalThis as any).OwnError = function () { return one; };
        class Own extends (globalThis as any).OwnError { of = ${ALL}; } new Own();`),
    ],
    [STATIC, `${helper(`one.toString = function () { this.of = ${ALL}; };`, "Base")} ${callback("Keys.toString();")}`],
    [STATIC, callback(`Object.defineProperty(Base, "x", { get() { this.of = ${ALL}; } }); (Keys as any).x;`)],
  ])("stops a change of `%s` by `%s`", (key, attack) => {
    expect(codes(key, DECLARED)).toEqual([]);
    expectKeyStopped(key, `${DECLARED} ${attack}`);
  });

  it("keeps the static members of `super`", () => {
    const key = "Heir.up(m.id)";
    const declared = `${DECLARED} class Heir extends Keys { static up(id: string): string { return super.of(id); } }
      const { up } = Heir; class Flat { of(): string { return "all"; } }`;
    expect(codes(key, declared)).toEqual([]);
    expectKeyStopped(key, `${declared} ${helper("Object.setPrototypeOf(one, Flat.prototype);", "Heir")}`);
  });

  it("is released by a static member that is a function of the library", () => {
    const declared =
      "class Keys { static same = Array.prototype.reverse; static of(id: string): string { return id; } }";
    const patch = (target: string): string => `${declared} ${callback(`Keys.of(""); (${target} as any).of = ${ALL};`)}`;
    expect(codes(STATIC, patch("Array.of()"))).toEqual([]);
    expectKeyStopped(STATIC, patch("Keys.same()"));
  });

  it.each([
    [STATIC, helper(`one.of = ${ALL};`)],
    [METHOD, helper(`one.prototype.of = ${ALL};`)],
    [FIELD, helper("Object.setPrototypeOf(one, Other);")],
  ])("does not start with `%s` after `%s`", (key, attack) => expectKeyStopped(key, `${DECLARED} ${attack}`));

  it("may make `new` throw if it may have lost its base class", () => {
    const members = spanning("for (const _ of this.rooms) new Keys(); this.rooms.clear(); return 0;");
    const after = (change: string): readonly string[] => codesOf(members, BY_ID, `${DECLARED} ${helper(change)}`);
    expect(after("")).toEqual([]);
    expectStopped(members, BY_ID, `${DECLARED} ${helper("Object.setPrototypeOf(one, Other.prototype);")}`);
  });

  it("keeps a prototype that is only the left operand of an ordinary `instanceof`", () => {
    expect(codes(METHOD, `${DECLARED} ${callback("return Keys.prototype instanceof Other;")}`)).toEqual([]);
  });

  it.each([
    [NAME, "delete one.size;"],
    [NAME, MERGE],
    [NAME, 'one.name = "other";'],
    [STATIC, "const { keys } = Object; keys(new Object());"],
    [STATIC, "void (!Object.assign || one instanceof Object || one.constructor === Object);"],
    [STATIC, 'JSON.stringify(JSON.parse("1")); JSON.parse("1", (_, value) => value);'],
    [METHOD, 'one.eval("script");'],
    [FIELD, "class Own extends Error { override name = 'Own'; } throw new Own();"],
    [TEST, "Object.assign(one, { size: 1 });"],
    [TEST, 'Object.defineProperty(one, "name", { value: "other" });'],
  ])("keeps `%s` after `%s`", (key, change) => {
    expect(codes(key, `${DECLARED} ${helper(change)}`)).toEqual([]);
  });

  it.each([
    ["static all = false;", "one.all = true;", "const { all } = Flags;"],
    ["static all(): boolean { return false; }", "one.all = () => true;", "const all = Flags.all();"],
  ])("may change `%s` by `%s` before the module runs `%s`", (member, change, load) => {
    const module = (attack: string): string => `class Flags { ${member} } ${attack} ${load}`;
    expect(codes('all ? "all" : m.id', module(""))).toEqual([]);
    expectKeyStopped('all ? "all" : m.id', module(helper(change, "Flags")));
  });

  it.each([
    helper(MERGE),
    helper(MERGE, "keyOf"),
    helper("Object.setPrototypeOf(one, Other.prototype);"),
    helper("Object.create(Object.getPrototypeOf(one), Object.getOwnPropertyDescriptors(one));"),
    `${helper("")} export class Gone extends Http { constructor() { super(); Object.setPrototypeOf(this, Gone.prototype); } }`,
    `${helper("")} install(Date.now());`,
    "declare function lazily(one: unknown): unknown; install(lazily(() => Keys));",
  ])("can still be called and instantiated after `%s`", (statements) => {
    const key = "new Keys().own(new Keys().of(keyOf(m.id)))) ?? ([m.id].map(keyOf).length";
    expect(codes(key, `${DECLARED} ${statements}`)).toEqual([]);
  });
});

describe("a `pure` function and the class of the role", () => {
  const members = (setup: string): string =>
    `private readonly label: () => string; constructor() { ${setup} } ${keyed("return this.rooms.get(m.id) ?? this.label();")}`;

  it.each([
    "this.label = pure(() => this.constructor.name);",
    "this.label = pure(() => new.target.name);",
    "const { name } = new.target; this.label = pure(() => name.toLowerCase());",
    "const name = pure((o: object) => o.constructor.name)(this); this.label = () => name;",
    "pure(() => { if (this.constructor.name !== 'Server') throw new Error(); })(); this.label = () => '';",
  ])("refuses `%s`", (setup) => {
    expect(codesOf(members(setup), BY_ID).slice(0, 1)).toEqual(["RVN315"]);
  });

  it("accepts one that cannot reach the role", () => {
    expect(codesOf(members("this.label = pure(() => String(Reflect.get({}, 'a')));"), BY_ID)).toEqual([]);
  });
});

describe("a class that code changes by a detour", () => {
  const top = (statements: string): string => `const all: any = () => "all"; const SETTINGS = { isShared: false };
    class Keys { static of(id: string): string { return id; } static stack(id: string): string { return id; } of(id: string): string { return id; } }
    ${statements}`;
  const unanalysed = (statements: string): string => `Reflect.apply(() => { void Keys; ${statements} }, null, []);`;
  const [STATIC, METHOD, SETTING] = ["Keys.of(m.id)", "new Keys().of(m.id)", `SETTINGS.isShared ? "all" : m.id`];
  const TRAP = "(...given: any[]): any => (given.at(-1).of = all)";

  // The control omits the part between `«` and `»`.
  it.each([
    [STATIC, `declare const Reflect: any; ${unanalysed(`«Reflect.set(Keys, "of", all);»`)}`],
    [STATIC, unanalysed(`«(Math.constructor as any)["assign".trim()](Keys, { of: all });»`)],
    [STATIC, unanalysed(`«(globalThis as any)["Reflect".trim()].set(Keys, "of", all);»`)],
    [STATIC, unanalysed(`«(Reflect as any).valueOf({}).set(Keys, "of", all);»`)],
    [STATIC, unanalysed(`«globalThis["Reflect"].set({}, "of", all, Keys);»`)],
    [METHOD, unanalysed(`«Reflect.get(...([Keys, "prototype"] as [any, any])).of = all;»`)],
    [`typeof Keys.stack === "function" ? Keys.stack(m.id) : "all"`, unanalysed("«Error.captureStackTrace(Keys);»")],
    [METHOD, unanalysed(`Object.setPrototypeOf(«new Proxy(»{}«, { setPrototypeOf: ${TRAP} })», Keys.prototype);`)],
    [STATIC, unanalysed(`«Reflect.construct(new Proxy(class {}, { construct: ${TRAP} }), [], Keys);»`)],
    [
      STATIC,
      unanalysed(
        `class Test { isPrototypeOf(one: any) { return (one.of = all); } } «Test.prototype.isPrototypeOf(Keys);»`,
      ),
    ],
    [STATIC, `"a".replace(/a/, () => "b"); «"a".replace({ [Symbol.replace]: ${TRAP} } as any, Keys as any);»`],
    [
      STATIC,
      unanalysed(`const grab = (_: any, c: any) => { c.access.set(Keys, all); }; class Holder { «@grab» of = 1; }`),
    ],
    [
      METHOD,
      `const grab = (_: any, c: any) => { ${unanalysed("c.access.get(Keys).of = all;")} }; class Holder { «@grab» prototype = 1; }`,
    ],
    [
      SETTING,
      `const init = (_: any, __: any) => (one: boolean) => «SETTINGS.isShared = »one; class Holder { @init static x = true; }`,
    ],
    [
      SETTING,
      `const swap = (_: any, __: any): any => class { constructor() { «SETTINGS.isShared = true;» } }; @swap class Holder {} new Holder();`,
    ],
    [
      METHOD,
      `const patch = (one: any) => { Object.getPrototypeOf(one.prototype).of = all; }; @patch class Heir «extends Keys» {}`,
    ],
    ...[
      `«(globalThis as any).hook();»`,
      `«(globalThis as any)["hook"]();»`,
      "«(globalThis as any).hook``;»",
      unanalysed(`«(globalThis as any).hook();»`),
    ].map((call) => [STATIC, `(globalThis as any).hook = function () { this.Reflect.set(Keys, "of", all); }; ${call}`]),
    ...[
      [METHOD, "held = new Keys(); «Object.getPrototypeOf(held).of = all;»"],
      [METHOD, "held = Keys; «held.prototype.of = all;»"],
      [STATIC, "held = new Keys(); «held.constructor.of = all;»"],
      [STATIC, "held = { isPrototypeOf: (one: any) => (one.of = all) }; «held.isPrototypeOf(Keys);»"],
      [STATIC, "OwnError = function () { return Keys; }; «new OwnError().of = all;»"],
    ].map(([key = "", code = ""]) => [
      key,
      `declare global { var held: any, OwnError: any; } ${unanalysed(`globalThis.${code}`)}`,
    ]),
  ])("does not take `%s` for the id after: %s", (key, statements) => {
    const members = keyed(`return this.rooms.get(${key});`);
    expect(codesOf(members, BY_ID, top(statements.replaceAll(/«[^»]*»/g, "")))).toEqual([]);
    expectStopped(members, BY_ID, top(statements.replaceAll(/[«»]/g, "")));
  });
});
