import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { printPlainModule } from "../../../plugin/emit/emitPlain.ts";

const MODULES = {
  module: [
    "export default class Game {}; export const config = 1;",
    'const two = 2; export { two as config, two as "a-b" };',
  ],
  commonjs: [
    "exports.__esModule = true; exports.default = class Game {}; exports.config = 1;",
    'exports.config = exports["a-b"] = 2;',
  ],
} as const;

test.each(["module", "commonjs"] as const)("a plain service's %s refers to each export, and keeps text", (format) => {
  const folder = mkdtempDisposableSync(join(tmpdir(), "riven plain#"));
  const write = (name: string, text: string): string => {
    const path = join(folder.path, `${name}.${format === "module" ? "mjs" : "cjs"}`);
    writeFileSync(path, text);
    return path;
  };
  const [game, other] = [write("game", MODULES[format][0]), write("other", MODULES[format][1])];
  const text = printPlainModule(
    {
      role: { name: "default", path: game },
      keyed: ["Game", '"\n`${config}'],
      parameters: [],
      methods: Object.fromEntries([["__proto__", { parameters: [], route: { kind: "any" } }]]),
      definitions: {},
      ports: [],
      constants: [
        { name: "config", file: "game.ts", value: { name: "config", path: game } },
        { name: "config", file: "other.ts", value: { name: "config", path: other } },
        { name: "hidden", file: "other.ts", beside: { name: "a-b", path: other } },
      ],
      sinks: [],
      classes: [{ name: "EventEmitter", package: "node:events" }],
    },
    format,
    "Game",
  );
  write("service", text);
  const load = format === "module" ? 'await import("./service.mjs")' : 'require("./service.cjs")';
  const print = `JSON.stringify((${load}).default, (_, value) => typeof value === "function" ? \`class \${value.name}\` : value)`;
  const main = write("main", `console.log(${print});`);
  const output = execFileSync(process.execPath, [main], { encoding: "utf8" });
  folder.remove();

  expect(output).toContain('"methods":{"__proto__":{');
  expect(JSON.parse(output)).toMatchObject({
    roles: ["class Game"],
    routing: { roles: {} },
    plain: {
      Game: {
        role: "class Game",
        keyed: ["Game", '"\n`${config}'],
        constants: [{ name: "config", value: 1 }, { name: "config", value: 2 }, { beside: 2 }],
        classes: [
          [format === "module" ? { EventEmitter: "class EventEmitter" } : "class EventEmitter", "EventEmitter"],
        ],
      },
    },
  });
});
