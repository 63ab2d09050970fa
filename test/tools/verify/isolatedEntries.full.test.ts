/** A build's verification of the declaration `isolated`, with packages on disk. */
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../../../plugin/compile.ts";
import { verifyOutput } from "../../../tools/build/verifyOutput.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { itNightly } from "../../support/tier.ts";

type Files = { readonly [path: string]: string };

const PLAN = `
import { plan } from "riven";
import { Books } from "./protocol.ts";
export const network = "unordered";
export default plan(Books, { main: { by: "id", into: 2,
  isolated: ["books"] } });`;
const DECLARATION = { file: expect.stringMatching(/riven\.plan\.ts$/) as string, line: 6 };

const protocol = (from: string, onCreation: string): string => `
import { Ask, peers, Role } from "riven";
import { Book } from "${from}";

@Role({ external: true })
export abstract class Reader {
  abstract changed(m: { name: string }): void;
}

@Role()
export class Books {
  private readonly readers = peers(() => Reader);
  private readonly books = new Map<string, { book: Book }>();

  @Ask() add(m: { id: string; name: string }): string {
    let entry = this.books.get(m.id);
    if (entry === undefined) {
      entry = { book: new Book() };
      this.books.set(m.id, entry);
      ${onCreation}
    }
    return entry.book.add(m.name);
  }
}`;

/** Creates the package `book`, whose class has these members. */
function packageWith(top: string, members: string, type: "module" | "commonjs" = "module"): Files {
  const exported = type === "module" ? "export { Book };" : "exports.Book = Book;";
  return {
    "node_modules/book/package.json": JSON.stringify({ name: "book", type, main: "index.js" }),
    "node_modules/book/index.js": `${top}\nclass Book { listen(listener) { this.listener = listener; } ${members} }\n${exported}`,
    "node_modules/book/index.d.ts":
      "export declare class Book { add(name: string): string; listen(listener: (name: string) => void): void; }",
  };
}

function verify(files: Files, onCreation = "") {
  const from = "book.ts" in files ? "./book.ts" : "book";
  const root = writeTemporaryProject({ "protocol.ts": protocol(from, onCreation), "riven.plan.ts": PLAN, ...files });
  try {
    const compiled = compile(root);
    expect(compiled.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    return verifyOutput(compiled);
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** Numbers the names of all books in one table. */
const numbering = (table: string): string =>
  `add(name) { if (!${table}.has(name)) ${table}.set(name, ${table}.size); return String(${table}.get(name)); }`;

describe("state that entries share", () => {
  const REFUTED = [{ code: "RVN432", span: DECLARATION, help: expect.stringContaining("remove `isolated`") as string }];

  it.each(["module", "commonjs"] as const)("is found in a package of the type %s, by a short run", (type) => {
    const { diagnostics, report } = verify(packageWith("const names = new Map();", numbering("names"), type));
    expect(diagnostics).toMatchObject(REFUTED);
    expect(report?.counterexample?.workload).toBe("generated");
  });

  itNightly("is found in a package that keeps it on the global object", () => {
    const { diagnostics } = verify(packageWith("globalThis.names ??= new Map();", numbering("names")));
    expect(diagnostics).toMatchObject(REFUTED);
  });

  itNightly("is found in a dependency of a package", () => {
    const { diagnostics } = verify({
      ...packageWith('import names from "table";', numbering("names")),
      "node_modules/table/package.json": JSON.stringify({ name: "table" }),
      "node_modules/table/index.js": "module.exports = new Map();",
    });
    expect(diagnostics).toMatchObject(REFUTED);
  });
});

it("accepts an entry with private fields, a WeakMap, random ids, the clock and timers, and names a timer", () => {
  const top = `
    import { randomUUID, webcrypto } from "node:crypto";
    const [now, random, fill] = [Date.now, Math.random, webcrypto.getRandomValues.bind(webcrypto)];
    const ids = new WeakMap();`;
  const members = `
    #names = new Map();
    constructor() { ids.set(this, randomUUID()); setInterval(() => this.#names.clear(), 1).unref(); }
    async tidy() { await null; this.#names.clear(); }
    add(name) {
      this.#names.set(random(), name);
      this.tidy();
      return [ids.get(this), now(), new Date(), performance.now(), fill(new Uint32Array(2)), ...this.#names].join();
    }`;
  const { diagnostics, report } = verify(packageWith(top, members));
  expect(diagnostics).toEqual([]);
  expect(report?.reach?.handlers).toMatchObject([{ handler: "Books.add", failures: 0 }]);
  expect(report?.caveats).toMatchObject([
    { kind: "unfired timer", summary: expect.stringContaining("setInterval()") as string },
  ]);
});

itNightly("copies a package with a direct `eval`", () => {
  const top = `const names = new (eval("Map"))(); eval("require")("node:path");`;
  const { report } = verify(packageWith(top, numbering("names"), "commonjs"));
  expect(report?.counterexample?.workload).toBe("generated");
});

itNightly("only warns of an input on which the original's entry hangs too", () => {
  const { diagnostics } = verify(packageWith("", 'add(name) { while (name === ""); return name; }'));
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN434"]);
});

describe("an entry with a listener", () => {
  const LISTEN = "entry.book.listen((name) => { for (const reader of this.readers) reader.changed({ name }); });";

  it("fails the build if its package starts a timer", () => {
    const members = "add(name) { setTimeout(() => this.listener(name), 15000); return name; }";
    const { diagnostics } = verify(packageWith("", members), LISTEN);
    expect(diagnostics).toMatchObject([
      { code: "RVN432", span: DECLARATION, label: "these entries have both a timer and a listener" },
    ]);
  });

  itNightly("fails the build if its package awaits", () => {
    const members = "add(name) { this.emit(name); return name; } async emit(name) { await null; this.listener(name); }";
    expect(verify(packageWith("", members), LISTEN).report?.counterexample?.problem.kind).toBe("timer");
  });

  itNightly("passes if only handlers call it", () => {
    const { diagnostics, report } = verify(packageWith("", "add(name) { this.listener(name); return name; }"), LISTEN);
    expect([diagnostics, report?.caveats]).toEqual([[], []]);
  });
});

it("reports an unverified rewrite, and no counterexample, if a package reads a file on each use", () => {
  const members = 'add(name) { return name + String(require("node:fs").existsSync("words.txt")); }';
  const { diagnostics } = verify(packageWith("", members, "commonjs"));
  expect(new Set(diagnostics.map(({ code }) => code))).toEqual(new Set(["RVN436"]));
});

it("warns that isolation is untested if a package loads a native addon", () => {
  // The registered loader stands for that of Node, which needs a compiled file.
  const top = `
    require("node:module")._extensions[".node"] = () => undefined;
    require("./addon.node");`;
  const files = packageWith(top, "add(name) { return name; }", "commonjs");
  const { diagnostics, report } = verify({ ...files, "node_modules/book/addon.node": "" });
  expect(diagnostics).toMatchObject([
    { code: "RVN435", span: DECLARATION, scenario: [expect.stringMatching(/untested.* the package book\./)] },
  ]);
  expect(report?.runs).toBeGreaterThan(0);
});

itNightly("runs the timers of the author's own class in an entry as activations", () => {
  const book = `export class Book {
    #names: string[] = [];
    add(name: string): string {
      setTimeout(() => this.#names.push(name + String(Date.now())), 10);
      return this.#names.join();
    }
  }`;
  const { diagnostics, report } = verify({
    "book.ts": book,
    "timers.d.ts": "declare function setTimeout(run: () => unknown, delay: number): unknown;",
  });
  expect([diagnostics, report?.caveats]).toEqual([[], []]);
  expect(report?.reach?.handlers).toMatchObject([{ failures: 0 }, { failures: 0 }]);
});

describe("a published package", () => {
  const DRAFTS = `
    import { Ask, Role } from "riven";
    import MagicString from "magic-string";
    @Role({ external: true })
    export abstract class Editor {}
    @Role()
    export class Drafts {
      private readonly drafts = new Map<string, { text: MagicString; revision: number }>();
      @Ask() open(m: { draft: string; text: string }): void {
        if (!this.drafts.has(m.draft)) this.drafts.set(m.draft, { text: new MagicString(m.text), revision: 0 });
      }
      @Ask() append(m: { draft: string; text: string }): number {
        const draft = this.drafts.get(m.draft);
        if (draft === undefined) return -1;
        draft.text.append(m.text);
        return ++draft.revision;
      }
      @Ask() render(m: { draft: string }): { text: string; mappings: string } | undefined {
        const text = this.drafts.get(m.draft)?.text;
        return text && { text: text.toString(), mappings: text.generateMap({ hires: true }).mappings };
      }
      @Ask() discard(m: { draft: string }): boolean {
        return this.drafts.delete(m.draft);
      }
    }`;
  const DRAFTS_PLAN = `
    import { plan } from "riven";
    import { Drafts } from "./protocol.ts";
    export default plan(Drafts, { main: { by: "draft", into: 3, isolated: ["drafts"] } });`;
  const SEARCH = `
    import { Ask, Service } from "riven";
    import MiniSearch from "minisearch";
    type Doc = { id: string; text: string };
    @Service({ isolated: ["indexes"] })
    export class Search {
      private readonly indexes = new Map<string, MiniSearch<Doc>>();
      @Ask() add(workspace: string, doc: Doc): void {
        const index = this.indexes.get(workspace) ?? new MiniSearch<Doc>({ fields: ["text"] });
        this.indexes.set(workspace, index);
        if (index.has(doc.id)) index.replace(doc);
        else index.add(doc);
      }
      @Ask() search(workspace: string, query: string): { id: string; score: number }[] {
        const hits = this.indexes.get(workspace)?.search(query, { fuzzy: 0.2 }) ?? [];
        return hits.slice(0, 10).map(({ id, score }) => ({ id, score }));
      }
    }`;

  for (const [name, files] of [
    ["magic-string", { "protocol.ts": DRAFTS, "riven.plan.ts": DRAFTS_PLAN }],
    ["minisearch", { "protocol.ts": SEARCH }],
  ] as const) {
    itNightly(`${name} is verified as the entries of a Map`, () => {
      const root = writeTemporaryProject(files);
      try {
        mkdirSync(join(root, "node_modules"));
        symlinkSync(join(process.cwd(), "node_modules", name), join(root, "node_modules", name), "junction");
        const compiled = compile(root);
        // On threads the service runs plain, so only a cluster uses the rewrite that holds its entries.
        const { diagnostics, report } = verifyOutput(compiled, undefined, "cluster");
        expect([...compiled.diagnostics, ...diagnostics]).toEqual([]);
        expect(report?.runs).toBeGreaterThan(0);
      } finally {
        rmSync(root, { recursive: true });
      }
    });
  }
});
