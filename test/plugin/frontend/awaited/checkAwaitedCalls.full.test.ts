import { rmSync } from "node:fs";
import { join } from "node:path";
import { applyFixes } from "../../../../plugin/applyFixes.ts";
import { compile } from "../../../../plugin/compile.ts";
import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { Engine } from "../../../../plugin/editor/engine/engine.ts";
import { openProject, type OpenProject } from "../../../../plugin/frontend/project/openProject.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const WALLETS = `
  import { Ask, Service } from "riven";
  @Service() export class Wallets {
    private readonly balances = new Map<string, number>();
    @Ask() exists(user: string): boolean { return this.balances.has(user); }
    @Ask() balance(user: string): number { return this.balances.get(user) ?? 0; }
    @Ask() history(user: string): number[] { return [this.balances.get(user) ?? 0]; }
    @Ask() withdraw(user: string): void { this.balances.delete(user); }
    @Ask() async settle(user: string): Promise<void> { this.balances.delete(user); }
  }`;

const OPEN = `
  import { service } from "riven/runtime"; import { Wallets } from "./wallets.ts";
  export const wallets = await service(Wallets);
  export const isKnown = (user: string) => wallets.exists(user);`;

const WEB = `
  type Result<T> = T | Promise<T>;
  export interface Decorations {}
  export function get(handler: (reply: { json(body: unknown): void; send<T>(body: T): number }) => void): void;
  export function route(handler: () => Result<unknown>): void;
  export function limit<T>(task: () => T | PromiseLike<T>): Promise<T>;
  export function within<T>(task: () => T): T;
  export function timeout<T>(promise: PromiseLike<T>): Promise<T>;
  export class Cache<T> { constructor(value: T); get(): T }
  export const app: Decorations;`;

const PRELUDE = `import { service, stop, type RunningService } from "riven/runtime"; import * as web from "web";
import { isKnown, wallets } from "./open.ts"; import { Wallets } from "./wallets.ts";
const users = ["ada"]; const log = (...values: unknown[]): void => void values;
`;

/** Each has the expression that is marked. */
const UNAWAITED: readonly (readonly [code: string, marked: string])[] = [
  [
    'function knows(user?: string) { return user === undefined ? undefined : isKnown(user); } if (!knows("a")) log();',
    'knows("a")',
  ],
  ...[
    'if (!wallets.exists("a")) log();',
    'if (users.length > 0 && wallets.exists("a")) log();',
    'log(wallets.exists("a") ? 1 : 2);',
    'while (wallets.exists("a")) log();',
    'export const is = wallets.exists("a") ?? false;',
    'export const is = wallets.exists("a") === undefined;',
    'export const is = Boolean(wallets.exists("a"));',
    'export const text = `${wallets.exists("a")}`;',
    'export const text = "is " + wallets.exists("a");',
    'log(wallets.exists("a"));',
    'JSON.stringify({ user: { is: [wallets.exists("a")] } });',
    'export const copy = { ...wallets.exists("a") };',
    'export const is: any = wallets.exists("a");',
    'export const is = wallets.exists("a") as unknown as boolean;',
    'export function check(): unknown { return wallets.exists("a"); }',
    'const is = wallets.exists("a"); if (is) log(is);',
    'let is; is = wallets.exists("a"); if (is) log();',
    'const unused = wallets.exists("a");',
    'const all = []; all.push(wallets.exists("a"));',
    'try { wallets.exists("a"); } catch { log(); }',
    'export async function check() { try { return wallets.exists("a"); } catch { return false; } }',
    'users.length > 0 && wallets.exists("a");',
    ...["filter", "some", "find", "forEach"].map((method) => `log(users.${method}(() => wallets.exists("a")));`),
    'users.filter(function () { return wallets.exists("a"); });',
    'web.get(() => wallets.exists("a"));',
    'web.route(() => ({ is: wallets.exists("a") }));',
    'web.route(async () => ({ is: wallets.exists("a") }));',
    'web.get((reply) => reply.json({ is: wallets.exists("a") }));',
    'web.get((reply) => { reply.send(wallets.exists("a")); });',
    'export const hooks: { done(): void } = { done() { return wallets.exists("a") as never; } };',
    'export const hooks: { done(): void } = { done: () => wallets.exists("a") };',
    'export function check(wallets: RunningService<Wallets>) { if (wallets.exists("a")) log(); }',
    'export function check(wallets: any) { if (wallets.exists("a")) log(); } check(await service(Wallets));',
    'export function boot() { let wallets: any; service(Wallets).then((it) => { wallets = it; }); return () => !wallets.exists("a"); }',
  ].map((code) => [code, 'wallets.exists("a")'] as const),
  ["users.sort((a, b) => wallets.balance(a) - 1);", "wallets.balance(a)"],
  ['log(wallets.history("a").length);', 'wallets.history("a")'],
  ['for (const n of wallets.history("a")) log(n);', 'wallets.history("a")'],
  ['const [first] = wallets.history("a");', 'wallets.history("a")'],
  ['const { exists } = wallets; if (exists("a")) log();', 'exists("a")'],
  ['const has = wallets.exists.bind(wallets); if (has("a")) log();', 'has("a")'],
  ['export function check(of?: typeof wallets) { if (of?.exists("a")) log(); }', 'of?.exists("a")'],
  ['export const run = (name: "exists" | "withdraw") => { wallets[name]("a"); };', 'wallets[name]("a")'],
  [
    'class Api { constructor(private of: { exists(user: string): Promise<boolean> }) {} get() { return !this.of.exists("a"); } } new Api(wallets);',
    'this.of.exists("a")',
  ],
  ['if (isKnown("a")) log();', 'isKnown("a")'],
  ['if (web.within(() => wallets.exists("a"))) log();', 'web.within(() => wallets.exists("a"))'],
  ['if (new web.Cache(wallets).get().exists("a")) log();', 'new web.Cache(wallets).get().exists("a")'],
  ['export class Api { of = wallets; pay() { this.of.withdraw("a"); } }', 'this.of.withdraw("a")'],
  ['const of = Date.now() > 0 ? new Wallets() : wallets; if (of.exists("a")) log();', 'of.exists("a")'],
  ['if ((wallets as any).exists("a")) log();', '(wallets as any).exists("a")'],
  ["users.map((user) => wallets.withdraw(user));", "users.map((user) => wallets.withdraw(user))"],
  ["await users.map(wallets.withdraw);", "await users.map(wallets.withdraw)"],
  ["log(users.map(isKnown));", "users.map(isKnown)"],
  ["log(users.map(isKnown).join());", "users.map(isKnown)"],
  ["log(users.map(isKnown).filter(Boolean).length);", "users.map(isKnown)"],
  ["log(users.map(isKnown).every((is) => is));", "is"],
  ['const user = { is: wallets.exists("a") }; if (user.is) log();', "user.is"],
  ['const is = wallets.exists("a"); log(await is); log(!is);', "is"],
];

const HIDING: readonly (readonly [code: string, marked: string])[] = [
  ["log(users.filter(wallets.exists));", "wallets.exists"],
  ["log(users.filter(isKnown));", "isKnown"],
  ["users.forEach(wallets.withdraw);", "wallets.withdraw"],
  ["function pay(of: { withdraw(user: string): void }) {} pay(wallets);", "wallets"],
  ['function pay(of: Pick<Wallets, "withdraw"> | undefined) {} pay(wallets);', "wallets"],
  ["function pay<S extends { withdraw(user: string): void }>(of: S) {} pay(wallets);", "wallets"],
  ["function pay(context: { wallets: { exists(user: string): unknown } }) {} pay({ wallets });", "wallets"],
  ['function pay(of: { exists(user: string): unknown }) { if (of.exists("a")) log(); } pay(wallets);', "wallets"],
  [
    'async function keep(test: (user: string) => unknown) { await test("a"); users.filter(test); } await keep(isKnown);',
    "isKnown",
  ],
  ["const locals: Record<string, any> = {}; locals.wallets = wallets;", "wallets"],
  ["export const all: { withdraw(user: string): void }[] = [wallets];", "wallets"],
  ["export const plain = wallets as unknown as Wallets;", "wallets"],
  ["export const plain: { withdraw(user: string): void } = await service(Wallets);", "await service(Wallets)"],
  [
    'class Till { pay() { return wallets.withdraw("a"); } } export const till: { pay(): void } = new Till();',
    "new Till()",
  ],
  [
    'class Base { pay(): void {} } export class Till extends Base { override pay() { return wallets.withdraw("a"); } }',
    "Base",
  ],
];

const ACCEPTED = [
  'async function time(call: (user: string) => unknown) { await call("a"); } await time((user) => wallets.exists(user));',
  'async function pay(of: { exists(user: string): unknown }) { log(await of.exists("a")); } await pay(wallets);',
  'if (!(await wallets.exists("a"))) log(`${await wallets.balance("a")}`);',
  'void wallets.withdraw("a"); web.get(() => void wallets.withdraw("a"));',
  'await (users.length > 0 ? wallets.exists("a") : wallets.balance("a")); await (users[0] && isKnown("a"));',
  'wallets.withdraw("a").catch(log); wallets.exists("a").then(log, log);',
  'await Promise.resolve().then(() => wallets.exists("a")).finally(() => wallets.withdraw("a"));',
  'log(await Promise.all([wallets.exists("a"), wallets.balance("a")]), await Promise.all(users.map(isKnown)));',
  "log(await Promise.allSettled(users.map((user) => wallets.balance(user))));",
  'log(await Promise.race([wallets.exists("a"), new Promise<boolean>(() => {})]));',
  'await Promise.all(Array.from({ length: 2 }, () => wallets.withdraw("a")));',
  "await Promise.all([...users.map(isKnown), ...users.flatMap((user) => [wallets.balance(user)])]);",
  "const all = []; for (const user of users) all.push(wallets.exists(user)); log(all.length, await Promise.all(all));",
  'const all: Promise<unknown>[] = [wallets.exists("a")]; all.push(wallets.balance("a"));',
  'const all = users.map(isKnown); all.push(isKnown("b")); for (const is of all) log(await is);',
  "const byUser = Object.fromEntries(users.map((user) => [user, isKnown(user)])); await Promise.all(Object.values(byUser));",
  "for await (const is of users.map(isKnown)) log(is);",
  'const is = wallets.exists("a"); log(); log(await is);',
  'let is; is = wallets.exists("a"); log(await is);',
  'const is = users[0] ? wallets.exists("a") : undefined; if (is) await is;',
  'const both = { is: wallets.exists("a"), n: 1 }; log(both.n, await both.is);',
  'const [is, n] = [wallets.exists("a"), wallets.balance("a")]; log(await is, await n);',
  'const open = new Map<string, Promise<boolean>>(); open.set("a", wallets.exists("a"));',
  'const open = new Set(users.map(isKnown)); open.add(isKnown("b")); await Promise.all(open);',
  'export async function check() { return wallets.exists("a"); } export const later = (): Promise<boolean> => isKnown("a");',
  'export class Api { ready = wallets.exists("a"); async get() { log(this); return this.ready; } }',
  'await new Promise((resolve) => resolve(wallets.exists("a")));',
  'web.route(() => wallets.exists("a")); web.route(() => { return wallets.exists("a"); });',
  'web.get(async (reply) => reply.json({ is: await wallets.exists("a") }));',
  'log(await web.limit(() => wallets.exists("a")), await web.timeout(wallets.exists("a")));',
  'log(await web.within(() => wallets.exists("a")));',
  'wallets.settle("a"); users.forEach((user) => wallets.settle(user)); export const of: { settle(user: string): void } = wallets;',
  "function pay(of: { withdraw(user: string): Promise<void> }) {} pay(wallets);",
  'type Store = { exists(user: string): Promise<boolean> }; const get = (of: Store) => of.exists("a"); const of: Store = wallets; await get(of);',
  "function pay(of: { withdraw(user: string): void | Promise<void> }) {} pay(wallets);",
  'const of: Wallets | RunningService<Wallets> = wallets; await of.exists("a");',
  'const of: any = wallets; const is = of.exists("a"); log(await is, await of.balance("a"));',
  "log(wallets, { wallets }); if (wallets) await stop(wallets); export default { wallets };",
  'const plain = new Wallets(); if (plain.exists("a")) plain.withdraw("a");',
  '{ await using own = await service(Wallets); await own.withdraw("a"); }',
];

const FIXED = [
  ['if (!wallets.exists("a")) log();', 'if (!await wallets.exists("a")) log();'],
  ['log(wallets.history("a").length);', 'log((await wallets.history("a")).length);'],
  ['const is = wallets.exists("a"); if (is) log(is);', 'const is = await wallets.exists("a"); if (is) log(is);'],
  [
    'export function check(): Promise<number> { wallets.withdraw("a"); wallets.withdraw("b"); return wallets.balance("a"); }',
    'export async function check(): Promise<number> { await wallets.withdraw("a"); await wallets.withdraw("b"); return wallets.balance("a"); }',
  ],
] as const;

function writeProject(files: { readonly [path: string]: string }): string {
  return writeTemporaryProject({
    "node_modules/web/package.json": "{}",
    "node_modules/web/index.d.ts": WEB,
    "src/wallets.ts": WALLETS,
    "src/open.ts": OPEN,
    ...files,
  });
}

function withProject(files: { readonly [path: string]: string }, use: (folder: string) => void): void {
  const root = writeProject(files);
  try {
    use(join(root, "src"));
  } finally {
    rmSync(root, { recursive: true });
  }
}

const placesOf = (diagnostics: readonly Diagnostic[]): readonly string[] =>
  diagnostics.map(({ code, span }) => `${code} ${span.file}`);

describe("the calls of a service", () => {
  const modules = [...[...UNAWAITED, ...HIDING].map(([code]) => code), ...ACCEPTED];
  const pathOf = (code: string): string => `src/module${String(modules.indexOf(code))}.ts`;
  let diagnostics: readonly Diagnostic[];
  const foundIn = (code: string): readonly Diagnostic[] => diagnostics.filter(({ span }) => span.file === pathOf(code));
  const marksIn = (code: string): readonly string[] =>
    foundIn(code).map(({ code: id, span }) => `${id} ${(PRELUDE + code).slice(span.start, span.end)}`);
  const fixedBy = (code: string): readonly string[] =>
    foundIn(code).flatMap(({ fixes }) =>
      fixes.map(({ edits }) => applyEdits(PRELUDE + code, edits).slice(PRELUDE.length)),
    );

  beforeAll(() => {
    const files = {
      ...Object.fromEntries(modules.map((code) => [pathOf(code), PRELUDE + code])),
      "main.mjs": 'import { wallets } from "./src/open.ts"; import { guard } from "./guard.mjs"; guard(wallets);',
      "guard.mjs": 'export function guard(store) { return !store.exists("a"); }',
      "test/wallets.ts": 'import { wallets } from "../src/open.ts"; wallets.withdraw("a");',
    };
    withProject(files, (folder) => ({ diagnostics } = compile(folder)));
  });

  it.each(UNAWAITED)("refuses %s", (code, marked) => {
    expect(marksIn(code)).toEqual([`RVN461 ${marked}`]);
  });

  it.each(HIDING)("refuses the type in %s", (code, marked) => {
    expect(marksIn(code)).toEqual([`RVN462 ${marked}`]);
  });

  it.each(ACCEPTED)("accepts %s", (code) => {
    expect(marksIn(code)).toEqual([]);
  });

  it("follows a service into JavaScript, and reads no test", () => {
    expect(placesOf(diagnostics).filter((place) => !place.includes("src/module"))).toEqual(["RVN461 guard.mjs"]);
  });

  it("offers `async` for the handler of a package, but not for a callback of the language", () => {
    expect(fixedBy('web.get((reply) => reply.json({ is: wallets.exists("a") }));')).toEqual([
      'web.get(async (reply) => reply.json({ is: await wallets.exists("a") }));',
    ]);
    expect(fixedBy('log(users.filter(() => wallets.exists("a")));')).toEqual([]);
    expect(fixedBy('log(users.forEach(() => wallets.exists("a")));')).toEqual([]);
  });
});

it("adds each `await` that needs no decision", () => {
  const textOf = (side: 0 | 1): string => PRELUDE + FIXED.map((pair) => pair[side]).join("\n");
  withProject({ "src/main.ts": textOf(0) }, (folder) => {
    const { changed, result } = applyFixes((openProject(folder) as { project: OpenProject }).project);
    expect(changed).toEqual([{ path: "src/main.ts", before: textOf(0), text: textOf(1) }]);
    expect(result.diagnostics).toEqual([]);
  });
});

it("finds a call in a module that gets the service from a package's type", () => {
  const main = `import { wallets } from "./open.ts"; import "web";
    declare module "web" { interface Decorations { wallets: typeof wallets } }`;
  const route = 'import { app } from "web"; app.wallets.withdraw("a");';
  withProject({ "src/main.ts": main, "routes/pay.ts": route }, (folder) => {
    expect(placesOf(compile(folder).diagnostics)).toEqual(["RVN461 routes/pay.ts"]);
  });
});

it("checks an editor's unsaved caller of a hosted service", () => {
  const durable = WALLETS.replace("Ask,", "Ask, Durable,").replace("private", "@Durable() private");
  withProject({ "src/wallets.ts": durable, "src/main.ts": PRELUDE }, (folder) => {
    const engine = new Engine();
    expect(placesOf(engine.check(folder).diagnostics)).toEqual([]);
    engine.setText(join(folder, "main.ts"), `${PRELUDE} wallets.withdraw("a");`);
    expect(placesOf(engine.check(folder).diagnostics)).toEqual(["RVN461 src/main.ts"]);
  });
});
