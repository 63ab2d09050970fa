import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runInThisContext } from "node:vm";
import { transformSync } from "@swc/core";
import { After, Durable, Every, On, Role } from "../../decorators/index.ts";
import * as decorators from "../../decorators/index.ts";
import * as invariant from "../../decorators/invariant.ts";
import * as markers from "../../decorators/markers.ts";
import { describeDurable, describeHandlers, describeRole } from "../../decorators/markers.ts";

const root = join(__dirname, "../..");
const fixture = join(root, "test/fixtures/decorators");
const modes = ["standard", "legacy"] as const;
type Mode = (typeof modes)[number];

const message = { kind: "message", fifo: false };
const MARKED = {
  described: [
    {
      role: { name: "Client", external: true },
      handlers: [],
      durable: [],
      invariants: [],
      dependencies: [],
    },
    {
      role: { name: "Client", external: true },
      handlers: [],
      durable: [],
      invariants: [],
      dependencies: [],
    },
    {
      role: { name: "Node", external: false },
      handlers: [
        ["begin", { kind: "start" }],
        ["bump", message],
        ["expired", { kind: "after", timer: "timeout" }],
        ["ordered", { kind: "message", fifo: true }],
        ["orderedToo", { kind: "message", fifo: true }],
        ["reset", message],
        ["resume", { kind: "recover" }],
        ["tick", { kind: "every", milliseconds: 250 }],
      ],
      durable: ["count", "seen", "last"],
      invariants: [
        ["Node.neverNegative", true],
        ["Node.isSmall", true],
      ],
      dependencies: [
        { from: ["text"], to: "from.id", handlers: ["ordered"] },
        { from: ["text"], to: "at", handlers: ["ordered"] },
      ],
    },
    {
      handlers: [
        ["bump", message],
        ["reset", message],
      ],
      durable: ["count"],
      invariants: [["Counting.neverNegative", true]],
      dependencies: [],
    },
  ],
  count: 7,
};

/** Maps each handler to true if it is `@Fifo`. */
const WRAPPED = {
  described: [
    {
      role: "Above",
      handlers: { own: true, inherited: true, overridden: true, remarked: false },
      determined: ["inherited", "own"],
      durable: ["count"],
      invariants: [true],
    },
    { role: "Below", handlers: { own: true }, determined: ["own"], durable: ["count"], invariants: [true] },
  ],
  calls: ["holds", "holds"],
};

function tsconfig(mode: Mode): string {
  return join(fixture, `tsconfig.${mode}.json`);
}

describe.each([
  ["markers record the same metadata without changing behaviour", "marked", MARKED],
  ["marks survive decorators that wrap a member or the class", "wrapped", WRAPPED],
])("%s", (_title, name, expected) => {
  const program = join(fixture, `${name}.ts`);

  it.each(modes)("compiled by swc, %s decorators", (mode) => {
    const { code } = transformSync(readFileSync(program, "utf8"), {
      filename: program,
      module: { type: "commonjs" },
      jsc: {
        target: "es2022",
        parser: { syntax: "typescript", decorators: true },
        transform: mode === "legacy" ? { legacyDecorator: true } : { decoratorVersion: "2022-03" },
      },
    });
    const modules: Readonly<Record<string, unknown>> = {
      "../../../decorators/index.ts": decorators,
      "../../../decorators/invariant.ts": invariant,
      "../../../decorators/markers.ts": markers,
    };
    const printed: string[] = [];
    const run = runInThisContext(`(function (require, exports, console) {${code}\n})`) as (...names: unknown[]) => void;
    run((path: string) => modules[path], {}, { log: (line: string) => printed.push(line) });
    expect(JSON.parse(printed[0] ?? "")).toEqual(expected);
  });

  it.each(modes)("run by tsx, %s decorators", (mode) => {
    const output = execFileSync(process.execPath, ["--import", "tsx", program], {
      cwd: root,
      env: { ...process.env, TSX_TSCONFIG_PATH: tsconfig(mode) },
      encoding: "utf8",
    });
    expect(JSON.parse(output)).toEqual(expected);
  });

  for (const mode of modes)
    it(`checked and compiled by tsc, ${mode} decorators`, () => {
      const folder = mkdtempSync(join(tmpdir(), "riven-markers-"));
      try {
        symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
        writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
        const compiler = join(root, "node_modules/typescript/bin/tsc");
        execFileSync(process.execPath, [compiler, "-p", tsconfig(mode), "--outDir", folder], {
          cwd: root,
          encoding: "utf8",
        });
        const compiled = join(folder, `test/fixtures/decorators/${name}.js`);
        const output = execFileSync(process.execPath, [compiled], { encoding: "utf8" });
        expect(JSON.parse(output)).toEqual(expected);
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
});

describe("markers", () => {
  it("ignore unmarked classes and methods", () => {
    class Plain {
      method(): void {
        // Not a handler.
      }
    }
    expect([describeRole(Plain), [...describeHandlers(Plain)]]).toEqual([undefined, []]);
  });

  it("name a role after its class, and a derived class after the nearest marked one", () => {
    @Role()
    class Base {
      readonly votes = 0;
    }
    class Derived extends Base {}
    @Role()
    class Renamed extends Base {}
    expect([Base, Derived, Renamed].map((target) => describeRole(target)?.name)).toEqual(["Base", "Base", "Renamed"]);
  });

  it("inherit handlers through undecorated intermediate classes", () => {
    class Base {
      @On() ping(): void {
        // A handler.
      }
    }
    class Derived extends Base {}
    expect([...describeHandlers(Derived).keys()]).toEqual(["ping"]);
  });

  it("list each durable field once, with inherited ones first", () => {
    class Base {
      @Durable() protected ballot = 0;
    }
    @Role()
    class Derived extends Base {
      @Durable() protected override ballot = 1;
      @Durable() readonly log = new Map<number, string>();
      readonly volatile = 0;
    }
    @Role()
    class Sibling extends Base {}
    expect([Base, Derived, Sibling].map(describeDurable)).toEqual([["ballot"], ["ballot", "log"], ["ballot"]]);
  });

  it("reject a static field, and a compiler without decorator metadata", () => {
    const context = { kind: "field", name: "log", metadata: undefined } as unknown as ClassFieldDecoratorContext;
    expect(() => {
      Durable()(undefined, context);
    }).toThrow(/needs decorator metadata/);
  });

  it("reject a timer without a name", () => {
    expect(() => After("")).toThrow(/needs the name of a timer/);
  });

  it.each([0, -1, Number.NaN, Number.POSITIVE_INFINITY])("reject a period of %d milliseconds", (milliseconds) => {
    expect(() => Every(milliseconds)).toThrow(RangeError);
  });
});

describe("@Durable on a member that the runtime cannot store", () => {
  const field = { kind: "field", name: "counts", static: false, private: false, metadata: {} };

  it.each<[string, object, RegExp]>([
    ["a #private field", { name: "#counts", private: true }, /cannot be used on #counts/],
    ["a static field", { static: true }, /static/],
    ["a symbol-named field", { name: Symbol("counts") }, /symbol/],
    ["an auto-accessor", { kind: "accessor" }, /belongs on a plain field/],
  ])("throws for %s", (_, member, reason) => {
    expect(() => Durable()(undefined, { ...field, ...member } as ClassFieldDecoratorContext)).toThrow(reason);
  });
});
