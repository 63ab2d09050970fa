/**
 * The transformation that all of Riven's loaders share. It lowers `async` to generators, and makes a module look up `Promise`,
 * the timers, the clock and the random sources at each use: in the host during an activation, and otherwise in Node.
 * The result imports nothing from Riven. See decorators/ambient.ts and runtime/continuations/hostedGlobals.ts.
 */
import { basename, dirname, extname, join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type * as esbuild from "esbuild";
import { SCHEDULERS } from "../../decorators/ambient.ts";

export interface BoundModule {
  readonly code: string;
  /** A source map, as JSON. */
  readonly map: string;
}

export interface BindOptions {
  /** The caller supplies esbuild, because most programs that import the runtime never load it. */
  readonly buildSync: typeof esbuild.buildSync;
  /** The configuration with which a TypeScript module is compiled. */
  readonly tsconfig?: string | undefined;
}

const OF_COLLECTIONS = ["has", "delete", "clear", "keys", "values", "entries", "forEach"];
const GLOBALS = [
  ...SCHEDULERS,
  ...["Date", "Math.random", "performance.now", "crypto.randomUUID"],
  ...["log", "info", "warn", "error", "debug", "dir", "table"].map((name) => `console.${name}`),
  ...["Object.isFrozen", "Object.isSealed", "Object.isExtensible"],
  ...["get", "set", ...OF_COLLECTIONS].map((name) => `Map.prototype.${name}`),
  ...["add", ...OF_COLLECTIONS].map((name) => `Set.prototype.${name}`),
];
/** A random id may select a partition, so `crypto` is bound even where a module keeps it under another name. */
const DEFINE = Object.fromEntries(
  [
    ...GLOBALS.map((name) => [name, `$riven.scope.${name}`] as const),
    ...["crypto", "structuredClone"].map((name) => [name, `$riven.${name}`] as const),
  ].flatMap(([name, bound]) => [name, `globalThis.${name}`].map((use) => [use, bound])),
);

/** A cheap test that spares most modules the compilation. */
const MAY_NEED_BINDING =
  /\b(?:async|Promise|queueMicrotask|Date|random\w*|crypto|performance|(?:set|clear)(?:Timeout|Interval|Immediate)|Ask|asks|assert|structuredClone|util|v8|is(?:Frozen|Sealed|Extensible)|console\.(?:dir|table)|(?:Map|Set)\.prototype)\b|%o/;
/** A protocol with requests may need no binding, but its hosts must still learn that a loader is in use. */
const IS_BOUND = /\$riven(?:\.scope\.|\.later\.|\.crypto|\.structuredClone|Module\()|\bAsk\b|\basks:/;

/**
 * `$rivenModule` wraps one of Node's modules, so that its replaceable members look up the host when they are called. It also gives
 * `assert.ok` a default message, because Node's own quotes the source file, and so would differ after a rewrite. `$riven.viewing`
 * wraps a function that would misread the views of the state. `$riven.later` has the inputs that a module keeps as values.
 */
const PRELUDE = [
  'var $riven = (globalThis[Symbol.for("riven.ambient")] ??= { scope: globalThis }); $riven.isLoaded = true;',
  "$riven.viewing ??= (f) => new Proxy(f, { apply: (_, self, args) => f.apply(self, args.map((arg) => $riven.plainView ? $riven.plainView(arg) : arg)) });",
  '$riven.later ??= Object.fromEntries([["Date", "now"], ["Math", "random"]].map(([owner, name]) => [owner, { get [name]() {',
  "return new Proxy($riven.scope[owner][name], { apply: (own) => ($riven.scope === globalThis ? own : $riven.scope[owner][name])() }); } }]));",
  "$riven.structuredClone ??= (value, options) => ($riven.clone ?? globalThis.structuredClone)(value, options);",
  // A proxy cannot replace the constant `default` that esbuild gives to a CommonJS module.
  'var $rivenModule = (module, ...path) => new Proxy(Object.getOwnPropertyDescriptor(module, "default")?.writable === false ? { ...module } : module, {',
  'apply: (ok, _, [value, message]) => ok(value, message ?? "The expression evaluated to a falsy value."),',
  "get(_, name) { const member = module[name];",
  'if (path[0].startsWith("assert") && /^(ok|strict)$/.test(String(name))) return $rivenModule(member, ...path);',
  'if (path[0] === "util" && name === "types") return $rivenModule(member, "util/types");',
  'if (typeof member === "function" && (path[0] === "util/types" || /deep|^(inspect|format\\w*|serialize)$/i.test(String(name)))) return $riven.viewing(member);',
  'if (name === "default" && member) return $rivenModule(member, ...path);',
  'if (name === "performance") return $rivenModule(member, ...path, name);',
  'if (typeof member !== "function" || !/^(random(UUID|Bytes|Int)|now|(set|clear)(Timeout|Interval|Immediate))$/.test(String(name)))',
  'return typeof member === "function" && (path.length > 1 || module === globalThis.crypto) ? member.bind(module) : member;',
  "return new Proxy(member, { apply: (_, self, args) =>",
  "([...path, name].reduce((scope, step) => scope?.[step], $riven.scope.rivenModules) ?? member).apply(module, args) }); } });",
  '$riven.crypto ??= globalThis.crypto && $rivenModule(globalThis.crypto, "crypto");',
].join(" ");

const MODULE = String.raw`"((?:node:)?(crypto|timers(?:/promises)?|perf_hooks|util(?:/types)?|v8|assert(?:/strict)?))"`;
/** These match esbuild's output, whose form is fixed. */
const IMPORT = new RegExp(String.raw`^import ([^";]+?) from ${MODULE};$`, "gm");
const EXPORT = new RegExp(String.raw`(?<=^|; )export (\{[^";}]+\}|\* as \S+) from ${MODULE};$`, "gm");
const REQUIRE = new RegExp(String.raw`(?<![.\w$])require\(${MODULE}\)`, "g");
const ASYNC_HELPER = /^(var __async\d* = \(__this, __arguments, generator)\)/m;
/** The hosted `Date` is a proxy, which no date has as its `constructor`. */
const COMPARED_DATE = /(?<=[!=]= |case )\$riven\.scope\.Date(?![\w.(])|\$riven\.scope\.Date(?= [!=]=)/g;
/** A constant such as `{ now: Date.now }` is evaluated outside any host, but called inside one. */
const KEPT_INPUT =
  /\$riven\.scope(?=\.(?:Date(?:\??\.now|(?:\?\.)?\[["`]now["`]\])|Math\.random)(?![\w$(]| !?=))(?<![!=]= \$riven\.scope)/g;
const NAME_HELPER = /^(var __name\d* = \(target, value\) => )(__defProp.*);$/m;

/** The folders of Riven's own code, which is outside `node_modules` when the package is linked. */
const OWN = ["decorators", "runtime", "plugin", "tools"].map(
  (folder) => join(dirname(fileURLToPath(import.meta.url)), "..", "..", folder) + sep,
);

/** Tests whether a file is code of the author's project, as opposed to an installed package or Riven itself. */
export function isProjectModule(file: string): boolean {
  const isInstalled = /[\\/]node_modules[\\/]/.test(file) || OWN.some((folder) => file.startsWith(folder));
  return !isInstalled && /\.[cm]?[jt]sx?$/.test(file);
}

/**
 * Binds a module. Types are removed, but the module format and standard decorators are kept.
 *
 * @param text JavaScript or TypeScript, which may end with an inline source map.
 * @returns undefined for a module that needs no change, and for one with errors, which its own compiler reports better.
 */
export function bindModule(text: string, file: string, { buildSync, tsconfig }: BindOptions): BoundModule | undefined {
  if (!MAY_NEED_BINDING.test(text) || text.includes('Symbol.for("riven.ambient")')) return undefined;
  const loader = extname(file)
    .replace(/^\.[cm]?/, "")
    .replace(/^js$/, "jsx") as esbuild.Loader;
  const isStrict = /^\s*(["'])use strict\1/m.test(text);
  // esbuild cannot lower a module with a top-level `await`. Such a module is a script, and rarely declares a role.
  for (const lowers of [true, false]) {
    try {
      const { outputFiles } = buildSync({
        stdin: { contents: text, sourcefile: basename(file), resolveDir: dirname(file), loader },
        ...(tsconfig !== undefined && { tsconfig }),
        outfile: `${file}.js`,
        write: false,
        platform: "neutral", // the default would replace `process.env.NODE_ENV` with "development"
        define: DEFINE,
        supported: { "async-await": !lowers },
        banner: { js: (isStrict ? '"use strict"; ' : "") + PRELUDE },
        keepNames: true, // roles are identified by class name
        charset: "utf8", // an escape in a name may contain braces
        jsx: "preserve",
        sourcemap: "external",
        legalComments: "inline",
        logLevel: "silent",
      });
      const textOf = (end: string): string => outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
      const code = bindHelpers(bindImports(textOf(".js")));
      return IS_BOUND.test(code.replace(PRELUDE, "")) ? { code, map: textOf(".map") } : undefined;
    } catch (error) {
      if ((error as Partial<esbuild.BuildFailure>).errors === undefined) throw error;
    }
  }
  return undefined;
}

/** Appends the source map, for a tool that reads it from the code. */
export function withInlineMap({ code, map }: BoundModule): string {
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
}

function bindHelpers(code: string): string {
  return withCheapNames(
    code
      .replace(ASYNC_HELPER, (_, head: string) => `${head}, Promise = $riven.scope.Promise)`)
      .replaceAll(KEPT_INPUT, () => "$riven.later")
      .replaceAll(COMPARED_DATE, (bound) => "Date".padEnd(bound.length)),
  );
}

/**
 * Patches the helper of esbuild's `keepNames`. Naming a closure costs more than creating it, so the helper skips arrow
 * functions, which have no prototype. Naming a class puts it in V8's dictionary mode, which slows `instanceof` and static
 * calls. Enumerating an object that inherits from the class ends that mode.
 */
export function withCheapNames(code: string): string {
  return code.replace(
    NAME_HELPER,
    "$1{ if (target.prototype !== undefined && target.name !== value) for (var _ in Object.create($2)); return target; };",
  );
}

/** Replaces each import with as many lines, so that the source map stays valid. */
function bindImports(code: string): string {
  let count = 0;
  return code
    .replaceAll(/^export \* from ("(?:node:)?crypto");$/gm, "$& export { randomUUID, randomBytes, randomInt } from $1;")
    .replaceAll(EXPORT, (text, clause: string, specifier: string, module: string) => {
      const local = `$rivenImport${String(count++)}`;
      const names = [...clause.matchAll(/([\w$*]+)(?: as ([^\s,]+))?/g)].map(([, own, exported = own], i) => ({
        binding: `${local}_${String(i)} = $rivenModule(${local}, "${module}")${own === "*" ? "" : `.${String(own)}`}`,
        item: `${local}_${String(i)} as ${String(exported)}`,
      }));
      const [bindings, items] = [names.map(({ binding }) => binding).join(), names.map(({ item }) => item).join()];
      return `import * as ${local} from "${specifier}"; var ${bindings}; export { ${items} };${text.replace(/.+/g, "")}`;
    })
    .replaceAll(REQUIRE, (call, _specifier, module: string) => `$rivenModule(${call}, "${module}")`)
    .replaceAll(IMPORT, (_, clause: string, specifier: string, module: string) => {
      const local = `$rivenImport${String(count++)}`;
      const bound = `$rivenModule(${local}, "${module}")`;
      const [, first, namespace, named] = /^([^\s,*{]+)?,?\s*(?:\* as (\S+)|(\{[^]*\}))?$/.exec(clause) ?? [];
      const bindings = [
        ...(first === undefined ? [] : [`${first} = ${bound}.default`]),
        ...[namespace, named?.replaceAll(" as ", ": ")].flatMap((target) => (target ? [`${target} = ${bound}`] : [])),
      ];
      return `import * as ${local} from "${specifier}"; var ${bindings.join(", ")};`;
    });
}
