/** An application in which each setting of bundleWithSettings.mjs changes one word of an answer. */
import type { Files } from "../../support/writeFiles.ts";

const installed = (name: string, text: string, exports: object = {}): Files => ({
  [`node_modules/${name}/package.json`]: { name, version: "1.0.0", exports: { ...exports, default: "./index.js" } },
  [`node_modules/${name}/index.js`]: `exports.word = () => ${text};`,
  [`node_modules/${name}/index.d.ts`]: "export function word(): string;",
});

/** The alias matches the specifier of this module, and not the one that its components have. */
const service = (name: string, options: string): string => `import { Ask, Service } from "riven";
import { describe } from "../describe.js";
import { FEE } from "./rates.js";

interface Unused {
  readonly line: "The compiler removes these lines.";
}

@Service(${options})
export class ${name} {
  readonly #calls = new Map<string, number>();

  @Ask() answer(key: string): string {
    this.#calls.set(key, (this.#calls.get(key) ?? 0) + 1);
    return FEE + " " + describe(key);
  }

  @Ask() fail(key: string): void {
    throw new Error(key);
  }
}
`;

export const FAILING_LINE = service("", "").split("\n").indexOf("    throw new Error(key);") + 1;
export const OF_PURE = "production defined aliased virtual europe deployed json";
export const OF_SERVICE = `30 ${OF_PURE}`;

const rates = (folder: string): Files => ({
  [`${folder}/rates.ts`]: "export const FEE: number = 0;",
  [`${folder}/rates.prod.ts`]: "export const FEE: number = 30;",
});

/** What the machine that runs the bundle has installed. */
export const DEPLOYED = installed("outside", '"deployed"');

export const APPLICATION: Files = {
  "package.json": { name: "application", type: "module" },
  "tsconfig.json": {
    compilerOptions: {
      ...{ module: "esnext", moduleResolution: "bundler", target: "es2025", types: ["node"], rootDir: "src" },
      ...{ strict: true, skipLibCheck: true, sourceMap: true },
    },
    include: ["src"],
  },
  ...installed("outside", '"bundled"'),
  ...installed("region", '"anywhere"', { types: "./index.d.ts", europe: "./europe.js" }),
  "node_modules/region/europe.js": 'exports.word = () => require("node:path").basename("/europe");',
  ...installed("mode", "process.env.NODE_ENV"),
  ...installed("generated", '"installed"'),
  ...rates("src/plain"),
  ...rates("src/hosted"),
  "src/words.json": { word: "json" },
  "src/name.ts": 'export const name = (): string => "unaliased";',
  "src/name.prod.ts": 'const NAMES = { first: "aliased" };\nexport const name = (): string => NAMES.first;',
  "src/describe.ts": `import { word as generated } from "generated";
    import { word as outside } from "outside";
    import { word as region } from "region";
    import { pure } from "riven";
    import { name } from "./name.js";
    import words from "./words.json" with { type: "json" };
    import { word as mode } from "mode";
    declare const FLAG: string;
    export const describe = pure((key: string): string =>
      key.startsWith("early") ? key : [mode(), FLAG, name(), generated(), region(), outside(), words.word].join(" "));`,
  "src/plain/plain.ts": service("Plain", ""),
  "src/hosted/hosted.ts": service("Hosted", "{ hosted: true }"),
  "src/inPlace.ts": `import { Ahead } from "riven";
    import { describe } from "./describe.js";
    export class InPlace {
      @Ahead(function (key) { describe(key); })
      async answer(key: string): Promise<string> { return describe(key); }
    }`,
  "src/main.ts": `import { statistics } from "riven/ahead";
    import { service, stop } from "riven/runtime";
    import { Hosted } from "./hosted/hosted.js";
    import { InPlace } from "./inPlace.js";
    import { Plain } from "./plain/plain.js";

    /** The early calls use up the audit's first samples, so that it cannot repair a later one. */
    async function answersOf(answer: (key: string) => Promise<string>): Promise<string[]> {
      const ask = (key: string) => Promise.all(Array.from({ length: 16 }, (_, index) => answer(key + index)));
      await ask("early");
      return [...new Set(await ask("late"))];
    }
    const lineOf = (error: Error) => /(?:plain|hosted)\\.ts:\\d+/.exec(error.stack ?? "")?.[0];

    async function main(): Promise<void> {
      const [plain, hosted] = [await service(Plain, { threads: 2 }), await service(Hosted, { threads: 2 })];
      const inPlace = new InPlace();
      console.log(JSON.stringify({
        asWritten: new Plain().answer("late"),
        plain: await answersOf((key) => plain.answer(key)),
        hosted: await answersOf((key) => hosted.answer(key)),
        inPlace: await answersOf(async (key) => await inPlace.answer(key)),
        hasHits: statistics().functions.some(({ hits }) => hits >= 16),
        lines: [await plain.fail("a").catch(lineOf), await hosted.fail("a").catch(lineOf)],
      }));
      await stop(plain);
      await stop(hosted);
    }
    void main();`,
};
