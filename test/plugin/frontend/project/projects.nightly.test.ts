import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nearestConfig } from "../../../../plugin/frontend/config/nearestConfig.ts";
import { readInputFiles } from "../../../../plugin/frontend/project/inputFiles.ts";
import { openProject } from "../../../../plugin/frontend/project/openProject.ts";
import type { OpenProject } from "../../../../plugin/frontend/project/project.ts";
import { compile } from "../../../../plugin/compile.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { compileWithPlan, planFile } from "../../../../plugin/withPlan.ts";
import { NORMAL, storeProtocol } from "./storeProtocol.ts";
import { writeFiles } from "../../../support/writeFiles.ts";

let root: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "riven-project-")));
  const exports = { ".": "./decorators/index.ts", "./runtime": "./runtime/entry/index.ts" };
  writeFiles(root, { "package.json": { type: "module" }, "node_modules/riven/package.json": { exports } });
  for (const name of ["decorators", "runtime", "tools"])
    symlinkSync(join(process.cwd(), name), join(root, "node_modules/riven", name));
});
afterEach(() => rmSync(root, { recursive: true }));

const OPTIONS = { target: "es2022", module: "nodenext" };
const codes = (): readonly string[] => compile(join(root, "p")).diagnostics.map(({ code }) => code);

function emitted(name: string): string | undefined {
  const { files, diagnostics } = compile(join(root, "p"));
  expect(diagnostics).toEqual([]);
  return files.find(({ path }) => path === `p/rewritten/${name}`)?.text;
}

test("a package without a tsconfig.json builds, and generated imports end as those of the plan do", () => {
  writeFiles(root, storeProtocol({ ending: "" }));
  expect(emitted("index.ts")).toContain('from "./routing";');
});

test("a package without a tsconfig.json may use the built-ins of Node 26", () => {
  const keys = `${NORMAL}\nexport const later = () => [[2, 1].toSorted(), new Map().getOrInsert(1, 2), Temporal.Now];`;
  writeFiles(root, storeProtocol({ keys }));
  expect(codes()).toEqual([]);
});

test("a solution leads to the project that has the sources, through other solutions and cycles", () => {
  writeFiles(root, {
    "tsconfig.json": { files: [], references: [{ path: "./tsconfig.spec.json" }, { path: "./config" }] },
    "tsconfig.spec.json": { include: ["**/*.test.ts"] },
    "config/tsconfig.json": { files: [], references: [{ path: ".." }, { path: "./app.json" }] },
    "config/app.json": { include: ["../p"] },
    "p/protocol.test.ts": "",
    "other/tool.ts": "",
    ...storeProtocol(),
  });
  expect(nearestConfig(join(root, "p"))).toBe(join(root, "config/app.json"));
  expect(nearestConfig(join(root, "p/rewritten"))).toBe(join(root, "config/app.json"));
});

test("an option that is not set has the default of the project's TypeScript", () => {
  const keys = `${NORMAL}\nexport const same = (value) => value;\nexport const none: string = null;`;
  writeFiles(root, { "tsconfig.json": { compilerOptions: OPTIONS }, ...storeProtocol({ keys }) });
  writeFiles(root, { "node_modules/typescript/package.json": { version: "6.0.3" } });
  expect(codes()).toEqual(["RVN100", "RVN100"]);
  writeFiles(root, { "node_modules/typescript/package.json": { version: "5.9.3" } });
  expect(codes()).toEqual([]);
});

test("the analysis sees null in the types of a project that is not strict", () => {
  const keys = `${NORMAL}\nexport declare const name: string | null;`;
  writeFiles(root, { "tsconfig.json": { compilerOptions: { ...OPTIONS, strict: false } }, ...storeProtocol({ keys }) });
  const opened = openProject(join(root, "p"));
  const source = opened.diagnostics === undefined ? opened.project.sources[0] : undefined;
  expect(source?.getVariableDeclaration("name")?.getType().getText()).toBe("string | null");
});

test("generated files find each other in a project that is not strict, before their folder exists", () => {
  writeFiles(root, {
    "tsconfig.json": { compilerOptions: { ...OPTIONS, strict: false } },
    "p/protocol.ts": `import { On, Role } from "riven";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Cohort {
        protected entries: string[] = null;
        private state = "locked";
        constructor() { this.entries = []; }
        @On() commit(m: { text: string }): void { this.state = "open"; this.entries.push(m.text); }
      }`,
    "p/riven.plan.ts": `import { plan } from "riven"; import { Cohort } from "./protocol.js";
      export default plan(Cohort, { archive: { moves: ["entries"] } });`,
  });
  expect(emitted("cohort.main.ts")).toContain("./cohort.archive");
});

test("a protocol may import a package that is ESM only", () => {
  writeFiles(root, {
    "tsconfig.json": { compilerOptions: OPTIONS },
    "node_modules/modern/package.json": { type: "module", exports: { import: "./index.js" } },
    "node_modules/modern/index.d.ts": "export type Name = string;",
    ...storeProtocol({ keys: `${NORMAL}\nexport type { Name } from "modern";` }),
  });
  expect(codes()).toEqual([]);
});

test.each([
  ["directly", 'import { lower as normal } from "@example/keys";'],
  ["through a module of its own", 'import { lower as normal } from "../barrel.js";'],
])(
  "the routing table imports a key function by the name of the workspace package that the protocol imports %s",
  (_, keys) => {
    writeFiles(root, {
      "tsconfig.json": { compilerOptions: OPTIONS },
      "packages/keys/package.json": { type: "module", exports: "./index.ts" },
      "packages/keys/index.ts": 'export { normal as lower } from "./normal.js";',
      "packages/keys/normal.ts": NORMAL,
      "barrel.ts": 'export * from "@example/keys";',
      ...storeProtocol({ keys }),
    });
    mkdirSync(join(root, "node_modules/@example"));
    symlinkSync(join(root, "packages/keys"), join(root, "node_modules/@example/keys"));
    expect(emitted("routing.ts")).toContain('import { lower as normal } from "@example/keys";');
  },
);

describe.each(["../shared/index.js", "@app/index.js", "shared"])("a module that is imported as %s", (specifier) => {
  function write(shared: string, role: string): void {
    writeFiles(root, {
      "tsconfig.json": { compilerOptions: { ...OPTIONS, paths: { "@app/*": ["./shared/*"] } } },
      "shared/package.json": { type: "module", exports: "./index.ts" },
      "shared/index.ts": shared,
      "p/protocol.ts": `import { Ask, Role } from "riven"; import { Shared } from "${specifier}";
        @Role({ external: true }) export abstract class Web {}
        ${role}
          private readonly counts = new Map<string, number>();
          @Ask() add({ key }: { key: string }): void { this.counts.set(key, (this.counts.get(key) ?? 0) + this.step()); }
        }`,
      "p/riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.js";
        export default plan(Store, { main: { by: "key", into: 2 } });`,
    });
    symlinkSync(join(root, "shared"), join(root, "node_modules/shared"));
  }

  test("is an input, and no component may repeat a change to its objects", () => {
    write(
      "export const Shared = [1, 2];",
      "const STEPS = Shared.reverse(); @Role() export class Store { step() { return STEPS[0]; }",
    );
    expect([...readInputFiles(join(root, "p")).keys()]).toContain(join(root, "shared/index.ts"));
    expect(codes()).toEqual(["RVN315"]);
  });

  test("may declare a base class that uses its constants", () => {
    const base = "const ONE = 1; export const TWO = 2; export class Shared { step() { return ONE + TWO; } }";
    write(base, "@Role() export class Store extends Shared {");
    expect(emitted("store.main.ts")).toContain(`import { TWO } from "${specifier.replace("..", "../..")}"`);
  });

  test.each(["./inner/index.js", "#limits"])(
    "exports what its base class imports from %s, unless a path loads the same module",
    (inner) => {
      write('export * from "./base.js";', "@Role() export class Store extends Shared {");
      writeFiles(root, {
        "shared/package.json": { type: "module", exports: "./index.ts", imports: { "#limits": "./inner/limits.ts" } },
        "shared/base.ts": `import { STEP } from "${inner}"; export class Shared { step() { return STEP; } }`,
        "shared/inner/index.ts": 'export * from "./limits.js";',
        "shared/inner/limits.ts": "export const STEP = 1;",
      });
      expect(codes()).toEqual(specifier.startsWith(".") && inner.startsWith(".") ? [] : ["RVN431"]);
      writeFiles(root, { "shared/index.ts": 'export * from "./base.js"; export * from "./inner/limits.js";' });
      expect(codes()).toEqual([]);
    },
  );

  test("may export an instance of a class that the role's module instantiates too", () => {
    const shared = `export class Shared { readonly seen = new Map<string, number>(); note(key: string) { this.seen.set(key, 1); } }
      export const shared = new Shared();`;
    write(shared, "export const own = new Shared(); @Role() export class Store { step() { return 1; }");
    expect(codes()).toEqual([]);
  });
});

describe("a workspace package whose sources a type import also reaches", () => {
  function write(inner: string, role: string, more: Parameters<typeof writeFiles>[1] = {}): void {
    writeFiles(root, {
      "tsconfig.json": { compilerOptions: OPTIONS },
      "shared/package.json": { type: "module", exports: { types: "./index.ts", default: "./dist/index.js" } },
      "shared/index.ts": 'export { Counts } from "./inner.js";',
      "shared/inner.ts": `${inner}
        export interface Keyed { key: string }
        export class Counts {
          private readonly counts = new Map<string, number>();
          raise(key: string): void { this.counts.set(normal(key), (this.counts.get(normal(key)) ?? 0) + 1); }
        }`,
      "p/protocol.ts": `import { On, Role } from "riven"; import { Counts } from "shared"; import type { Keyed } from "../shared/inner.js";
        @Role({ external: true }) export abstract class Web {}
        @Role() export class Store ${role}`,
      "p/riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.js";
        export default plan(Store, { main: { into: 2 } });`,
      ...more,
    });
    symlinkSync(join(root, "shared"), join(root, "node_modules/shared"));
  }
  const HOLDS = "{ private readonly all = new Counts(); @On() add({ key }: Keyed): void { this.all.raise(key); } }";
  const INHERITS = "extends Counts { @On() add({ key }: Keyed): void { this.raise(key); } }";
  const IDENTITY = "const normal = (key: string) => key;";

  test.each([
    ["routing.ts", HOLDS],
    ["store.main.ts", INHERITS],
  ])("must export the function that %s needs", (file, role) => {
    write("export function normal(key: string): string { return key.replace(/-.+/, ''); }", role);
    expect(codes()).toEqual(["RVN431"]);
    writeFiles(root, { "shared/index.ts": 'export * from "./inner.js";' });
    expect(emitted(file)).toMatch(/normal.* from "shared"/);
  });

  test("has its constants frozen, and must export one that the runtime could not find", () => {
    const inner = 'import { FLAGS } from "./flags.js"; const normal = (key: string) => (FLAGS.isShared ? "all" : key);';
    write(inner, HOLDS, { "shared/flags.ts": "export const FLAGS = { isShared: false };" });
    expect(codes()).toEqual(["RVN315"]);
    writeFiles(root, { "shared/index.ts": 'export * from "./inner.js"; export * from "./flags.js";' });
    expect(emitted("constants.ts")).toContain('import { Counts, FLAGS } from "shared";');
  });

  test.each(["*", "{ normal }"])("does not export a function with `export type %s`", (names) => {
    write(`export ${IDENTITY}`, INHERITS, {
      "shared/index.ts": `export type ${names} from "./inner.js"; export { Counts } from "./inner.js";`,
    });
    expect(codes()).toEqual(["RVN431"]);
  });

  test.each(["../shared", "#own/index.js", "shared"])(
    "is reached as the protocol reaches it, through %s",
    (specifier) => {
      const folder = specifier.startsWith("#") ? "p" : "shared";
      write(IDENTITY, "", {
        "package.json": { type: "module", imports: { "#own/*.js": { types: "./p/*.ts", default: "./dist/*.js" } } },
        "tsconfig.json": {
          compilerOptions: { ...OPTIONS, module: "preserve", paths: { "@app/*": [`./${folder}/*`] } },
        },
        "shared/package.json": { types: "index.ts", main: "dist/index.js" },
        "shared/dist/index.js": "",
        [`${folder}/index.ts`]: 'export * from "./base.js"; export * from "./limits.js";',
        [`${folder}/limits.ts`]: "export const limits = { most: 1 }; export interface Keyed { key: string }",
        [`${folder}/base.ts`]:
          'import { limits } from "@app/limits.js"; export class Base { most() { return limits.most; } }',
        "p/protocol.ts": `import { On, Role } from "riven"; import type { Keyed } from "@app/index.js"; import { Base } from "${specifier}";
        @Role({ external: true }) export abstract class Web {}
        @Role() export class Store extends Base {
          private readonly all = new Map<string, number>();
          @On() add({ key }: Keyed): void { this.all.set(key, this.most()); }
        }`,
      });
      expect(emitted("store.main.ts")).toContain(`import { limits } from "${specifier.replace("..", "../..")}"`);
    },
  );

  test.each([{ types: "./index.ts", import: "./dist/index.js", default: "./index.ts" }, "./index.ts"])(
    "is never reached by a path if it exports %j",
    (exports) => {
      write(`export ${IDENTITY}`, INHERITS, {
        "shared/package.json": { type: "module", exports },
        "shared/dist/index.js": "",
      });
      expect(codes()).toEqual(["RVN431"]);
    },
  );

  test.each(["void Promise.resolve();", "void (async () => key)();", "Math.random();", "setTimeout(() => key, 1);"])(
    "should depend on Riven if a role runs its `%s`",
    (statement) => {
      write(`const normal = (key: string) => { ${statement} return key; };`, HOLDS);
      expect(codes()).toContain("RVN192");
      writeFiles(root, { "shared/package.json": { exports: "./index.ts", peerDependencies: { riven: "*" } } });
      expect(codes()).not.toContain("RVN192");
    },
  );

  test.each([
    ["es2021", ["RVN431"]],
    ["es2022", []],
  ])("checks the fields of a base class that targets %s", (target, expected) => {
    write(IDENTITY, INHERITS, { "shared/tsconfig.json": { compilerOptions: { target } } });
    expect(codes()).toEqual(expected);
  });

  test("must not need its own version of a dependency in a base class", () => {
    write(`import "setup"; ${IDENTITY}`, INHERITS, {
      "node_modules/@types/setup/index.d.ts": "",
      "node_modules/setup/index.js": "",
    });
    expect(codes()).toEqual([]);
    writeFiles(root, { "shared/node_modules/setup/index.js": "" });
    expect(codes()).toEqual(["RVN431"]);
  });
});

describe("the digest of the code that a key reaches", () => {
  const FILES = {
    "tsconfig.json": { compilerOptions: { ...OPTIONS, resolveJsonModule: true, paths: { "@app/*": ["./app/*"] } } },
    "node_modules/hash/package.json": { name: "hash", version: "1.0.0" },
    "node_modules/hash/index.d.ts": "export function hash(text: string): string;",
    "app/prefix.ts": 'export const PREFIX = "a"; export const OTHER = "b";',
    "app/names.json": { a: "b" },
    "app/keys.ts": `import { pure } from "riven";
      import { hash } from "hash";
      import { PREFIX } from "@app/prefix.js";
      import names from "./names.json" with { type: "json" };
      const aliases = new Map<string, string>();
      aliases.set("x", "y");
      function cut(key: string): string { return key.length > 3 ? key.slice(-1) : key; }
      export const normal = pure((key: string): string => hash(PREFIX + names.a + (aliases.get(key) ?? cut(key))));`,
  };
  const digestWith = (changes: Parameters<typeof writeFiles>[1] = {}): string | undefined => {
    writeFiles(root, { ...FILES, ...storeProtocol({ keys: 'import { normal } from "../app/keys.js";' }), ...changes });
    return /messageKeyCode: \{ add: "(\w+)"/.exec(emitted("routing.ts") ?? "")?.[1];
  };
  const keysWith = (old: string, text: string) => ({ "app/keys.ts": FILES["app/keys.ts"].replace(old, text) });

  test("changes with a helper, a constant, an import, an initialisation, a JSON module or a package", () => {
    const digests = [
      {},
      keysWith("-1", "+1"),
      keysWith('"y"', '"z"'),
      keysWith("{ PREFIX }", "{ OTHER as PREFIX }"),
      { "app/prefix.ts": 'export const PREFIX = "c";' },
      { "app/names.json": { a: "c" } },
      { "node_modules/hash/package.json": { name: "hash", version: "2.0.0" } },
    ].map((changes) => digestWith(changes));
    expect(new Set(digests).size).toBe(digests.length);
  });

  test("ignores comments, formatting, types and unused code", () => {
    const noise = "export const unused = 1;\n/** Cuts. */ export function cut<T extends string>(\nkey: T,\n)";
    const text = keysWith("function cut(key: string): string", noise)["app/keys.ts"];
    const changed = text.replace('"y"', "('y' as string)");
    expect(digestWith({ "app/keys.ts": changed })).toBe(digestWith() ?? "none");
  });
});

test.each([
  ["by one path", 'import "./linked/plain.js";', false],
  ["by two paths", 'import "./linked/plain.js"; import "../lib/plain.js";', true],
  ["whose import leaves the link", 'import "./linked/leaving.js";', true],
])("a linked module %s", (_, imports, isRefused) => {
  writeFiles(root, {
    "tsconfig.json": { compilerOptions: OPTIONS },
    "lib/plain.ts": "export {};",
    "lib/leaving.ts": 'import "../limits.js";',
    "limits.ts": "export {};",
    "p/limits.ts": "export {};",
    "p/protocol.ts": `import { Role } from "riven"; ${imports} @Role() export class Store {}`,
  });
  symlinkSync(join(root, "lib"), join(root, "p/linked"));
  expect(codes().includes("RVN128")).toBe(isRefused);
});

test.each([
  ["export default", ""],
  ["", "export default Store;"],
  ["", "export { Store as Other };"],
])("a printed plan imports a role that is exported by `%s%s`", (modifiers, statement) => {
  writeFiles(root, {
    "tsconfig.json": { compilerOptions: OPTIONS },
    "p/protocol.ts": `import { On, Role } from "riven";
      @Role() ${modifiers} class Store { private ids = new Set<string>(); @On() add(m: { id: string }): void { this.ids.add(m.id); } }
      ${statement}`,
  });
  const { project } = openProject(join(root, "p")) as { readonly project: OpenProject };
  const { protocol } = compileProject(project);
  const roles = protocol.roles.map((role) => ({ role, components: [{ name: "main", into: 2 }] }));
  expect(compileWithPlan(project, protocol, planFile(project, protocol, { summary: [], roles })).diagnostics).toEqual(
    [],
  );
});

test.each([
  ["private ids: Ids = new Cache();", true],
  ["private ids: Ids = new Cached();", true],
  ["private ids = new Set<string>(); private last?: Errno;", false],
  ["private ids = new Set<string>(); private last?: HostException;", true],
  ["private ids = new Set<string>(); private origin: { x: number } = new Lazy();", true],
  ["private ids = new Set<string>(); private last: Error = new Missing();", false],
  ["private ids = new Set<string>(); private origin: Pick<Point, keyof Point> = new Point();", false],
  ["private ids: any; constructor() { this.ids = new Cache(); }", true],
  ["private ids: Ids = new Set<string>(); useCache(): void { this.ids = new Cache(); }", false],
  ["private ids: Ids = new Set<string>(); @On() probe(m: { id: string }): void { new Cached().add(m.id); }", false],
])("an instance of a package is in the state with `%s`: %s", (members, isInState) => {
  writeFiles(root, {
    "tsconfig.json": { compilerOptions: OPTIONS },
    "node_modules/cache/index.d.ts": `export declare class Cache { add(id: string): void }
      export declare class Missing extends RangeError { status(): number } export declare class Point { x: number }
      export declare class Lazy { get x(): number }
      declare global { interface Errno extends Error { code?: string } interface HostException extends Error {} var HostException: new () => HostException; }`,
    "node_modules/cache/package.json": { types: "index.d.ts" },
    "p/riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.js";
      export default plan(Store, { main: { by: "id", into: 2 } });`,
    "p/protocol.ts": `import { On, Role } from "riven"; import { Cache, Lazy, Missing, Point } from "cache";
      interface Ids { add(id: string): void }
      class Cached { private cache = new Cache(); add(id: string): void { this.cache.add(id); } }
      @Role() export class Store { ${members} @On() add(m: { id: string }): void { this.ids.add(m.id); } }`,
  });
  expect(codes().filter((code) => code === "RVN122" || code === "RVN100")).toEqual(isInState ? ["RVN122"] : []);
});

describe("a workspace package whose types are compiled declarations", () => {
  const ways = {
    "a declaration map": { "shared/dist/index.d.ts.map": { version: 3, sources: ["../src/index.ts"] } },
    "its tsconfig.json": {
      "shared/tsconfig.json": {
        compilerOptions: { composite: true, rootDir: "src", outDir: "dist" },
        include: ["src"],
      },
    },
  };
  function write(more: Parameters<typeof writeFiles>[1]): void {
    writeFiles(root, {
      "tsconfig.json": { compilerOptions: { ...OPTIONS, rootDir: "p" }, include: ["p"] },
      "shared/package.json": { name: "shared", type: "module", types: "dist/index.d.ts", main: "dist/index.js" },
      "shared/src/index.ts": "export function normal(key: string): string { return key.replace(/-.+/, ''); }",
      "shared/dist/index.d.ts": "export declare function normal(key: string): string;",
      "shared/dist/index.js": "export function normal(key) { return key.replace(/-.+/, ''); }",
      "p/protocol.ts": `import { On, Role } from "riven"; import { normal } from "shared";
        @Role({ external: true }) export abstract class Web {}
        @Role() export class Store {
          private readonly all = new Map<string, number>();
          @On() add({ key }: { key: string }): void { this.all.set(normal(key), 1); }
        }`,
      "p/riven.plan.ts": `import { plan } from "riven"; import { Store } from "./protocol.js";
        export default plan(Store, { main: { into: 2 } });`,
      ...more,
    });
    symlinkSync(join(root, "shared"), join(root, "node_modules/shared"));
  }

  test.each(Object.entries(ways))("is analysed through %s, and imported by its name", (_, files) => {
    write(files);
    expect(emitted("routing.ts")).toMatch(/normal.* from "shared"/);
    expect([...readInputFiles(join(root, "p")).keys()]).toContain(join(root, "shared/src/index.ts"));
  });

  test("stays opaque if nothing leads to its sources", () => {
    write({});
    expect(codes()).toEqual(["RVN315"]);
  });
});

test("a protocol outside the rootDir gets one error, which says so", () => {
  writeFiles(root, {
    ...storeProtocol({ ending: ".js" }),
    "tsconfig.json": { compilerOptions: { ...OPTIONS, rootDir: "src", outDir: "dist" }, include: ["src"] },
    "src/main.ts": "export {};",
  });
  expect(compile(join(root, "p")).diagnostics).toMatchObject([
    { code: "RVN400", message: expect.stringContaining("`rootDir`") as string },
  ]);
});
