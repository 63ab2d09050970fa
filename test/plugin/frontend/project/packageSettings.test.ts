import { rmSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { requireSharedSettings } from "../../../../plugin/frontend/project/packageSettings.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const SHARED = `
  import Decimal from "decimal.js"; import MarkdownIt from "markdown-it"; import pino from "pino";
  export { default as Big } from "big.js";
  export const markdown = new MarkdownIt();
  export const logger = pino();
  export function configure(): void { Decimal.set({ precision: 1 }); }
  export const configured = () => Decimal.set({ precision: 1 });`;

/** The threads use `prices`, which is built on `rounding`. `zones` sets the zone of `dayjs`. */
const INSTALLED = {
  "node_modules/prices/package.json": '{ "dependencies": { "rounding": "1", "tslib": "1" } }',
  "node_modules/rounding/package.json": "{}",
  "node_modules/zones/package.json": '{ "peerDependencies": { "dayjs": "1" } }',
  "node_modules/dayjs/package.json": "{}",
  "node_modules/server/package.json": '{ "dependencies": { "tslib": "1" } }',
  "node_modules/tslib/package.json": "{}",
};

const SERVICE = `
  import { pure, sink } from "riven";
  import Decimal from "decimal.js"; import dayjs from "dayjs"; import utc from "dayjs/plugin/utc";
  import { format } from "date-fns"; import invariant from "tiny-invariant"; import { FastifyInstance } from "fastify";
  import { total } from "prices";
  import { Big, logger, markdown } from "./shared.js";
  dayjs.extend(utc);
  const log = sink(logger);
  export const price = pure((text: string, app: FastifyInstance) => {
    invariant(text !== "");
    return [new Decimal(text), Big(text), dayjs(text), format(text), markdown.render(text), total(text), dayjs.locale()].join();
  });`;

/** Returns the refusal of an application whose entry loads a module with the given code. */
function refusalOf(code: string, form: "sources" | "CommonJS", unconfigured: unknown = []): string | undefined {
  const sources = {
    shared: SHARED,
    service: SERVICE,
    setup: code,
    main: 'import "./setup.js"; import "./service.js";',
  };
  const ending = form === "sources" ? "ts" : "js";
  const options = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022, esModuleInterop: true };
  const compiled = Object.entries(sources).map(
    ([name, text]) => [`${name}.${ending}`, form === "sources" ? text : ts.transpile(text, options)] as const,
  );
  const root = writeTemporaryProject({
    ...Object.fromEntries(compiled),
    ...INSTALLED,
    "package.json": JSON.stringify({ riven: { unconfigured } }),
  });
  const at = (name: string): string => join(root, `${name}.${ending}`);
  try {
    requireSharedSettings({ application: [at("main")], threads: [at("service"), at("shared")] });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  } finally {
    rmSync(root, { recursive: true });
  }
}

describe.each(["sources", "CommonJS"] as const)("the settings of packages in %s", (form) => {
  it.each([
    ["decimal.js", 'import Decimal from "decimal.js"; Decimal.set({ precision: 1 });'],
    ["decimal.js", 'import D from "decimal.js"; const Money = D; export function boot() { Money.set({}); }'],
    ["decimal.js", 'export async function boot() { const { default: D } = await import("decimal.js"); D.set({}); }'],
    ["decimal.js", 'import { configure } from "./shared.js"; configure();'],
    ["big.js", 'import Big from "big.js"; Big.DP = 2;'],
    ["big.js", 'import Big from "big.js"; Object.assign(Big, { DP: 2 });'],
    ["big.js", 'import { Big } from "./shared.js"; (Big as any).DP = 2;'],
    ["date-fns", 'import { setDefaultOptions } from "date-fns"; setDefaultOptions({});'],
    ["dayjs", 'import dayjs from "dayjs"; import zones from "dayjs/plugin/timezone"; dayjs.extend(zones);'],
    ["dayjs", 'import "dayjs/locale/de";'],
    ["markdown-it", 'import { markdown } from "./shared.js"; markdown.disable("link");'],
    ["markdown-it", 'import * as shared from "./shared.js"; shared.markdown.options.html = true;'],
    ["decimal.js", 'import Decimal from "decimal.js"; export const Money = Decimal.set({ precision: 1 });'],
    ["decimal.js", 'import Decimal from "decimal.js"; export const boot = () => Decimal.set({});'],
    ["decimal.js", 'import Decimal from "decimal.js"; process.env.ROUND && Decimal.set({});'],
    ["decimal.js", 'import { configured } from "./shared.js"; export const Money = configured();'],
    ["big.js", 'import Big from "big.js"; export const places = (Big.DP = 2);'],
    ["dayjs", 'import dayjs from "dayjs"; export const locale = dayjs.locale("de");'],
    ["markdown-it", 'import { markdown } from "./shared.js"; export default markdown.disable("link");'],
    ["rounding", 'import rounding from "rounding"; rounding.mode = "up";'],
    ["zones", 'import { setDefault } from "zones"; setDefault("UTC");'],
  ])("refuses a setting of %s: %s", (name, code) => {
    expect(refusalOf(code, form)).toMatch(new RegExp(`setup\\.[jt]s:\\d+ may configure the package ${name},`));
  });

  it.each([
    'import Decimal from "decimal.js"; const sum = new Decimal(1); sum.plus(2); console.log(new Decimal(2).plus(1));',
    'import Decimal from "decimal.js"; void Decimal.max(1, 2);',
    'import dayjs from "dayjs"; import utc from "dayjs/plugin/utc"; dayjs.extend(utc)',
    'import invariant from "tiny-invariant"; invariant(process.argv.length > 1);',
    'import { logger } from "./shared.js"; logger.info("listening");',
    'import Fastify from "fastify"; import dotenv from "dotenv"; dotenv.config(); Fastify().listen();',
    'import { listen } from "server"; listen(80);',
    'import { price } from "./service.js"; import dayjs from "dayjs"; console.log(price("1"), dayjs("2020").add(1));',
    'import MarkdownIt from "markdown-it"; const own = new MarkdownIt(); own.disable("link");',
  ])("accepts %s", (code) => {
    expect(refusalOf(code, form)).toBeUndefined();
  });

  it("accepts the calls of a package that is listed as unconfigured, unless they drop their result", () => {
    const code = 'import Decimal from "decimal.js"; console.log(Decimal.max(1, 2));';
    expect(refusalOf(code, form)).toContain('"riven": { "unconfigured": ["decimal.js"] }');
    expect(refusalOf(code, form, ["decimal.js"])).toBeUndefined();
    expect(refusalOf(`${code} Decimal.set({});`, form, ["decimal.js"])).toContain("write `void` before it");
    expect(refusalOf(code, form, "decimal.js")).toContain("must list names of packages");
  });
});
