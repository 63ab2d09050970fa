import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { Engine } from "../../../../plugin/editor/engine/engine.ts";
import { compile } from "../../../../plugin/compile.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

/** The declarations of each package, abridged from the real ones, and its dependencies. */
const PACKAGES: { readonly [name: string]: readonly [types: string, ...dependencies: string[]] } = {
  "decimal.js": [
    `export default class Decimal { constructor(text: string); plus(n: number): Decimal; static max(...n: number[]): Decimal;
       static set(config: object): typeof Decimal; static clone(config?: object): typeof Decimal; }`,
  ],
  "big.js": ["declare const Big: { (text: string): object; DP: number }; export default Big;"],
  "date-fns": [
    `export function format(text: string): string; export function setDefaultOptions(to: object): void;
     export function parse(text: string, options: object): string; export const de: { code: string };`,
  ],
  dayjs: [
    `declare function dayjs(text: string): dayjs.Dayjs; export = dayjs;
     declare namespace dayjs { class Dayjs { add(n: number): Dayjs } function locale(name?: string): string;
       function unix(n: number): Dayjs; function extend<T>(plugin: T): Dayjs; }`,
  ],
  zones: [
    'import dayjs = require("dayjs"); export = dayjs; declare module "dayjs" { const tz: { setDefault(zone: string): void } }',
    "dayjs",
  ],
  "markdown-it": [
    "export default class MarkdownIt { options: { html: boolean }; disable(rule: string): this; render(text: string): string; }",
  ],
  anchors: ["export default function anchors(markdown: object): void;", "markdown-it"],
  prices: ["export function total(text: string): string;", "rounding"],
  rounding: ["declare const rounding: { mode: string }; export default rounding;"],
  lodash: [
    `export function merge<A, B>(target: A, source: B): A & B;
    export function trim(text: string): string; export function capitalize(text?: string): string;`,
  ],
  meters: [
    `type Setter = (n: number) => number; export function count(text: string): number; export function enable(): number;
    export const swap: Setter, merge: Setter, alias: Setter, register: Setter, choose: Setter, wrapped: Setter, native: Setter;
    export class Scale { constructor(n: number) } export class Length { constructor(n: number) }
    export function show(text: string): string;`,
  ],
  tokens: [
    "export function sign(text: string): string; export function verify(text: string, done: (error: Error | null) => void): void;",
  ],
  "tiny-invariant": ["export default function invariant(condition: unknown): asserts condition;"],
  picocolors: ["declare const pc: { green(text: string): string; red(text: string): string }; export default pc;"],
  zod: [
    `interface Schema { "~standard": object; parse(input: unknown): string; safeParse(input: unknown): { success: boolean }; refine(test: () => boolean): this }
     export const z: { string(): Schema; discriminatedUnion(key: string, of: Schema[]): Schema; config(to?: object): object };`,
  ],
  pino: [
    `interface Log { (text: string): void } interface Logger { info: Log; debug: Log; child(of: object): Logger }
     export function pino(): Logger;`,
  ],
  fastify: [
    "export default function Fastify(options: object): { listen(port: number): void; use(what: object): void };",
    "pino",
  ],
};

/** The JavaScript of the packages, in the module formats of the real ones. */
const CODE: { readonly [name: string]: string } = {
  "decimal.js": `function clone() { function Decimal() {} Decimal.set = config; Decimal.max = max; Decimal.clone = clone; return Decimal; }
    function config(to) { for (var key in to) this[key] = to[key]; return this; }
    function max() { exact = false; return new this(arguments[0]); } var exact = true; export default clone();`,
  "date-fns": "export function parse(text, options) { const parts = []; parts.push(text); return parts.join(); }",
  dayjs: `!function (t, e) { "object" == typeof exports ? module.exports = e() : t.dayjs = e(); }(this, function () {
    var g = "en", w = function (t, r) { return !r && t && (g = t), g; }, O = function (t) { return new D(w(t, !0)); };
    function D() {} return O.locale = w, O.unix = function (t) { return O(t); }, O.extend = function (t) { return t(D, O), O; }, O; });`,
  lodash: `(function () { var table; function upper(text) { table ??= {}; return text.toUpperCase(); }
    function capitalize(text) { return upper(text); } var _ = {}; _.capitalize = capitalize; module.exports = _; })();`,
  meters: `let digits = 2; const options = { units: new Map() };
    const copy = (to, from) => { for (const key in from) to[key] = from[key]; return 0; };
    const deprecate = (run) => (...all) => run(...all);
    export function swap(n) { const old = digits; digits = n; return old; }
    export const merge = (n) => copy(options, { n });
    export function alias(n) { const { units } = options; units.n = n; return n; }
    export const register = (n) => options.units.set(n, n).size;
    export function choose(n) { if (n > 0) digits = 0; return digits; }
    export const enable = () => (digits = 3);
    export class Scale { constructor(n) { options.scale = n; } }
    export class Length { constructor(n) { this.n = n; this.id = ++digits; } }
    export const wrapped = deprecate(swap);
    export const { native } = process.binding("meters");
    export function count(text) { const own = {}; copy(own, options); own.n = text.length; return own.n + digits; }`,
  picocolors: `let formatter = (open) => (text) => open + text;
    let create = (on) => { let f = on ? formatter : () => String; return { green: f("g"), red: f("r") }; }; module.exports = create(true);`,
  zod: `const settings = {}; function config(to) { if (to) Object.assign(settings, to); return settings; }
    exports.z = { config, discriminatedUnion(key, of) { return { key, of, error: config().error }; } };`,
};

const SHARED = `
  import Decimal from "decimal.js"; import MarkdownIt from "markdown-it"; import { pino } from "pino"; import { z } from "zod";
  export { default as Big } from "big.js";
  export const markdown = new MarkdownIt();
  const make = (): MarkdownIt => new MarkdownIt();
  export const made = make(), tools = { inline: new MarkdownIt() };
  export const unused = new MarkdownIt();
  export class Renderer { static common = new MarkdownIt(); }
  export const ZERO = new Decimal("0");
  export const getMarkdown = () => markdown;
  export const Form = z.string();
  export const base = pino();
  export const traced = pino();
  export const libraries = Object.freeze({ Decimal });
  export function configure(): void { Decimal.set({ precision: 1 }); }
  export class Money {
    constructor(precision: number) { Decimal.set({ precision }); }
    static round(precision: number): void { Decimal.set({ precision }); }
    static keep = (precision: number): void => { Decimal.set({ precision }); };
    static set digits(precision: number) { Decimal.set({ precision }); }
  }`;

const SERVICE = `
  import { Ask, pure, Service, sink } from "riven";
  import Decimal from "decimal.js"; import dayjs from "dayjs"; import { format } from "date-fns"; import { total } from "prices";
  import invariant from "tiny-invariant"; import { trim } from "lodash"; import pc from "picocolors"; import { sign } from "tokens";
  import { show } from "meters"; import { base, Big, Form, made, markdown, Renderer, tools, traced, ZERO } from "./shared.ts";
  dayjs.extend("utc");
  export const child = base.child({});
  export const log = sink(child);
  export const price = pure((text: string): string => {
    invariant(text !== "");
    traced.debug(text);
    return [new Decimal(text), Big(text), dayjs(text), format(text), markdown.render(text), total(text), dayjs.locale(),
      trim(text), sign(text), show(text), pc.red(text), Form.parse(text), made.render(text), tools.inline.render(text),
      Renderer.common.render(text), ZERO.plus(1)].join();
  });
  @Service() export class Prices {
    private readonly prices = new Map<string, string>();
    @Ask() put(id: string, text: string): void { this.prices.set(id, price(text)); log.info(id); }
  }`;

const REFUSED = [
  ["decimal.js", 'import Decimal from "decimal.js"; Decimal.set({ precision: 1 });'],
  ["decimal.js", 'import D from "decimal.js"; const Money = D; export function boot() { Money.set({}); }'],
  ["decimal.js", 'export async function boot() { const { default: D } = await import("decimal.js"); D.set({}); }'],
  ["decimal.js", 'import Decimal from "decimal.js"; export const Money = Decimal.set({ precision: 1 });'],
  ["decimal.js", 'import Decimal from "decimal.js"; export const boot = () => Decimal.set({});'],
  ["meters", 'import { Scale } from "meters"; export const scale = new Scale(2);'],
  ["big.js", 'import Big from "big.js"; Big.DP = 2;'],
  ["big.js", 'import Big from "big.js"; export const places = Big.DP++;'],
  ["big.js", 'import { Big } from "./shared.ts"; (Big as any).DP = 2;'],
  ["date-fns", 'import { setDefaultOptions } from "date-fns"; export const boot = () => setDefaultOptions({});'],
  ["dayjs", 'import dayjs from "dayjs"; dayjs.extend("timezone");'],
  ["dayjs", 'import dayjs from "dayjs"; Date.now() > 0 && dayjs.locale("de");'],
  ["dayjs", 'import "dayjs/locale/de";'],
  ["dayjs", 'import dayjs from "zones"; dayjs.tz.setDefault("UTC");'],
  ["rounding", 'import rounding from "rounding"; rounding.mode = "up";'],
  ["zod", 'import { z } from "zod"; z.config({ jitless: true });'],
  ["zod", 'import { z } from "zod"; export const config = z.config({ jitless: true });'],
  ["dayjs", 'import dayjs from "dayjs"; export const name = dayjs.locale("de");'],
  ["dayjs", 'import dayjs from "dayjs"; const { locale: use } = dayjs; console.log(use("de"));'],
  ["dayjs", 'import dayjs from "dayjs"; export const day = dayjs.extend("timezone");'],
  ["dayjs", 'import dayjs from "dayjs"; export const name: unknown = (dayjs as any).locale("de");'],
  ...["swap(1)", "merge(1)", "alias(1)", "register(1)", "choose(1)", "enable()", "wrapped(1)", "native(1)"].map(
    (call) => ["meters", `import * as meters from "meters"; export const kept = meters.${call};`] as const,
  ),
] as const;

const WITH_DECIMAL = [
  "function tune(of: typeof D) { of.set({}); } tune(D);",
  "function tune(n: number, of = D) { of.set({ n }); } tune(1);",
  "function tune({ of }: { of?: typeof D }) { of?.set({}); } tune({ of: D });",
  "class Boot { constructor(private of: typeof D) {} run() { this.of.set({}); } } new Boot(D).run();",
  "function tune(of: any) { of.set({}); } tune(D);",
  "function tune(n: number, of: { set(to: object): unknown }) { return of.set({ n }); } export const kept = tune(1, D);",
  "function tune<T extends typeof D>(of: T) { of.set({}); } tune(D);",
  "let of: any; of = D; of.set({});",
  "export class Boot { of: any = D; }",
  "export const all = { D };",
  "export const get = (): unknown => D;",
  "for (const of of [D]) of.set({});",
  "(Date.now() > 0 ? D : undefined)?.set({});",
  "[{}].forEach(D.set);",
];

const ESCAPING = [
  ...WITH_DECIMAL.map((code) => ["decimal.js", `import D from "decimal.js"; ${code}`] as const),
  ["big.js", 'import Big from "big.js"; Object.assign(Big, { DP: 2 });'],
  ["dayjs", 'import dayjs from "dayjs"; export const names = ["de"].map(dayjs.locale);'],
] as const;

const WITH_OBJECT = [
  'markdown.disable("link");',
  'export default markdown.disable("link");',
  "shared.markdown.options.html = true;",
  'import anchors from "anchors"; anchors(markdown);',
  'function harden(it: typeof markdown) { it.disable("link"); } harden(markdown);',
  "Object.assign(markdown.options, { html: false });",
  "export const all = { markdown };",
  'const alias = markdown; alias.disable("link");',
  'const { markdown: alias } = shared; alias.disable("link");',
  'shared.made.disable("link");',
  'shared.tools.inline.disable("link");',
  'shared.Renderer.common.disable("link");',
].map((code) => `import * as shared from "./shared.ts"; import { markdown } from "./shared.ts"; ${code}`);

const ACCEPTED = [
  'import { markdown } from "./shared.ts"; console.log(markdown.render("a"), markdown.options.html); markdown.render("b");',
  'import { ZERO } from "./shared.ts"; console.log(ZERO, ZERO.plus(1));',
  'import { unused } from "./shared.ts"; unused.disable("link");',
  'import { Form } from "./shared.ts"; export const isValid = Form.safeParse("").success; Form.safeParse(""); Form.parse("");',
  'import { z } from "zod"; import { Form } from "./shared.ts"; export const Command = z.discriminatedUnion("type", [Form.refine(() => true)]);',
  'import Fastify from "fastify"; import { base, Form } from "./shared.ts"; const app = Fastify({ base }); app.use(Form); app.listen(80);',
  'import pc from "picocolors"; console.log(pc.green("starting"));',
  'import { base, traced } from "./shared.ts"; base.info("listening"); traced.info("listening");',
  'import Decimal from "decimal.js"; const sum = new Decimal("1"); sum.plus(2); console.log(Decimal.max(1, 2), Decimal.clone({}));',
  'import Decimal from "decimal.js"; import { pure } from "riven"; void Decimal.max(1, 2); pure(() => { Decimal.max(3); })();',
  "import day from \"dayjs\"; day.extend('utc');",
  'import invariant from "tiny-invariant"; invariant(Date.now() > 1);',
  'import { merge } from "lodash"; const options = {}; merge(options, { port: 80 });',
  'import MarkdownIt from "markdown-it"; const own = new MarkdownIt(); own.disable("link");',
  'import { capitalize } from "lodash"; export const names = [capitalize("a"), ...["b"].map(capitalize)];',
  'import dayjs from "dayjs"; export const now = [dayjs.locale(), dayjs.unix(1)];',
  'import D from "decimal.js"; const { max } = D; export const is = [max(1) instanceof D, typeof D, D === undefined]; export class Own extends D {}',
  'import { de, parse } from "date-fns"; export const day = parse("", { locale: de });',
  'import D from "decimal.js"; import { pure } from "riven"; console.log(pure(() => D)());',
  'import { Length } from "meters"; export const length = new Length(2);',
  'import { count } from "meters"; export const size = count("a");',
  'import Big from "big.js"; function show(value: any) { console.log(value); } show(Big.DP);',
  'import { configure, Money } from "./shared.ts";',
  'import { verify } from "tokens"; verify("", (error) => console.log(error));',
];

const SETTING = 'import Big from "big.js"; Big.DP = 2;';

function writeProject(files: { readonly [path: string]: string }): string {
  const installed = Object.entries(PACKAGES).flatMap(([name, [types, ...dependencies]]) => [
    [`node_modules/${name}/index.d.ts`, types] as const,
    [`node_modules/${name}/index.js`, CODE[name] ?? ""] as const,
    [
      `node_modules/${name}/package.json`,
      JSON.stringify({ name, dependencies: Object.fromEntries(dependencies.map((other) => [other, "*"])) }),
    ] as const,
  ]);
  const sources = { "src/shared.ts": SHARED, "src/service.ts": SERVICE, ...files };
  return writeTemporaryProject({ ...Object.fromEntries(installed), ...sources }, { verbatimModuleSyntax: false });
}

const settingsIn = (diagnostics: readonly Diagnostic[], file: string): readonly string[] =>
  diagnostics.filter(({ span }) => span.file === file).map(({ code, message }) => `${code} ${message}`);

describe("the settings of packages", () => {
  const modules = [...[...REFUSED, ...ESCAPING].map(([, code]) => code), ...WITH_OBJECT, ...ACCEPTED];
  const pathOf = (code: string): string => `src/module${String(modules.indexOf(code))}.ts`;
  let root: string;
  let diagnostics: readonly Diagnostic[];
  beforeAll(() => {
    root = writeProject({
      ...Object.fromEntries(modules.map((code) => [pathOf(code), code])),
      "main.ts": ["src/service.ts", ...modules.map(pathOf)].map((path) => `import "./${path}";`).join(""),
      "plain.mjs": `import "./src/service.ts"; ${SETTING}`,
      "report.ts": SETTING,
      "test/prices.ts": `import "../src/service.ts"; ${SETTING}`,
    });
    ({ diagnostics } = compile(join(root, "src")));
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it.each(REFUSED)("refuses a setting of %s: %s", (name, code) => {
    expect(settingsIn(diagnostics, pathOf(code))).toEqual([
      `RVN460 only the application configures \`${name}\`, which its threads use`,
    ]);
  });

  it.each(ESCAPING)("refuses to lose sight of %s: %s", (name, code) => {
    expect(settingsIn(diagnostics, pathOf(code))).toEqual([
      `RVN460 the application passes \`${name}\` on, which its threads use`,
    ]);
  });

  it.each(WITH_OBJECT)("keeps an object of the threads from %s", (code) => {
    expect(settingsIn(diagnostics, pathOf(code))).toEqual([
      "RVN463 the application may change an object of `markdown-it` that its threads use",
    ]);
  });

  it.each(ACCEPTED)("accepts %s", (code) => {
    expect(settingsIn(diagnostics, pathOf(code))).toEqual([]);
  });

  it("reads JavaScript, but no test, and no program that lacks the service", () => {
    const others = diagnostics.map(({ span }) => span.file).filter((file) => !file.startsWith("src/module"));
    expect(others).toEqual(["plain.mjs"]);
  });
});

it.each([
  "configure()",
  "Money.round(2)",
  "Money.keep(2)",
  "Money.digits = 2",
  "new Money(2)",
  "libraries.Decimal.set({})",
  "getMarkdown()",
])("follows an editor's unsaved text into %s, which only the application calls", (call) => {
  const main = 'import "./service.ts"; import { configure, getMarkdown, libraries, Money } from "./shared.ts";';
  const root = writeProject({ "src/main.ts": main });
  const engine = new Engine();
  const check = (): readonly string[] =>
    engine.check(join(root, "src")).diagnostics.map(({ code, span }) => `${code} ${span.file}`);
  try {
    expect(check()).toEqual([]);
    engine.setText(join(root, "src/main.ts"), `${main} ${call};`);
    expect(check()).toEqual([`${call === "getMarkdown()" ? "RVN463" : "RVN460"} src/shared.ts`]);
  } finally {
    rmSync(root, { recursive: true });
  }
});

it("checks a protocol without a service only if the application starts threads", () => {
  const main = (options: string): string =>
    `import { start } from "riven/runtime"; import "./src/service.ts"; ${SETTING} await start({ ${options} });`;
  const role = SERVICE.replace("Service,", "Role,")
    .replace("@Service()", "@Role({ external: true }) export abstract class Client {} @Role()")
    .replace("id: string, text: string", "{ id, text }: { id: string; text: string }");
  const root = writeProject({ "src/service.ts": role, "main.ts": main("") });
  const engine = new Engine();
  const check = (): readonly string[] => engine.check(join(root, "src")).diagnostics.map(({ code }) => code);
  try {
    expect(check()).toEqual([]);
    engine.setText(join(root, "main.ts"), main("threads: 2"));
    expect(check()).toEqual(["RVN460"]);
  } finally {
    rmSync(root, { recursive: true });
  }
});
