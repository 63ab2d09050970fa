/** Reading a protocol with a warm cache must give the same result as reading it for the first time. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceFile } from "ts-morph";
import { CachedReadings } from "../../../../plugin/frontend/incremental/cachedReadings.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { validateLanguage } from "../../../../plugin/frontend/validate/validateLanguage.ts";
import { fixtureFolder, fixtureNames } from "../../../support/fixtureFolders.ts";
import { renumbered } from "../../../support/renumbered.ts";
import { byTier } from "../../../support/tier.ts";

const NIGHTS = 14;
const names = byTier({
  standard: [
    "base-classes-in-other-files",
    "bins-by-a-function-inside-a-handler",
    "accounts-partitioned-behind-a-deduplicator",
    "acceptor-with-a-durable-sorted-log",
  ],
  // All fixtures would take most of an hour, so each night has its own share.
  nightly: fixtureNames().filter((_, index) => index % NIGHTS === Math.floor(Date.now() / 86_400_000) % NIGHTS),
});

/** Typical edits, each applied to the original text. Some leave the file invalid. */
const edits: readonly ((text: string, method: string) => string)[] = [
  (text, method) => text.replace(method, `${method}\n    const edit = 1;\n    void edit;`),
  (text, method) => text.replace(method, `${method}\n    const edit: string = 1;`),
  (text) => `// a line more\n${text}`,
  (text, method) => text.replace(method, `${method} this.`),
  (text, method) => text.replace(method, `${method} Object.assign(this, {});`),
  (text) => text.replace(/readonly (\w+): string/, "readonly $1: number"),
  (text, method) => text.replace(method, `${method} /* `),
];

describe("CachedReadings", () => {
  it.each(names)("matches an uncached reading: %s", (name) => {
    const folder = fixtureFolder(name);
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
    let open = openInMemory(Object.fromEntries(files.map((file) => [file, readFileSync(join(folder, file), "utf8")])));
    const cache = new CachedReadings();
    const check = (): void => {
      const [warm, cold] = [readProtocol({ ...open, cache }), readProtocol(open)];
      expect({ ...warm, roles: warm.roles.map(renumbered) }).toEqual({ ...cold, roles: cold.roles.map(renumbered) });
      expect(validateLanguage({ ...open, cache })).toEqual(validateLanguage(open));
    };
    check();
    const edited = (file: SourceFile, text: string): void => {
      open = open.withTexts(new Map([[file.getFilePath(), text]]));
      check();
    };
    for (const file of open.sources) {
      const text = file.getFullText();
      const methods = [...text.matchAll(/^ {2}.*\): void \{$/gm)].map(([line]) => line);
      for (const [i, edit] of edits.entries()) edited(file, edit(text, methods[i % methods.length] ?? "{"));
      edited(file, text);
    }
  });

  /** Returns the effects of each role's first handler, before and after an edit. */
  function around(source: string, from: string, to: string): readonly (readonly unknown[])[] {
    let open = openInMemory({ "protocol.ts": `import { On, Role } from "riven";\n${source}` });
    const cache = new CachedReadings();
    const read = (): readonly unknown[] => {
      const protocol = readProtocol({ ...open, cache });
      expect(protocol).toEqual(readProtocol({ ...open }));
      return protocol.roles.map(({ handlers }) => handlers[0]?.body?.effects);
    };
    const before = read();
    open = open.withTexts(
      new Map(open.sources.map((file) => [file.getFilePath(), file.getFullText().replace(from, to)])),
    );
    return [before, read()];
  }

  const role = (name: string, statement: string): string => `@Role() export class ${name} {
  private readonly books = new Map<string, number>();
  @On() put(m: { title: string }): void {
    ${statement}
  }
  limit(): number {
    return ${String(name.length)};
  }
}
`;

  it("analyses only the role that was edited", () => {
    const source = role("Shelf", "this.books.set(m.title, 1);") + role("Desk", "this.books.delete(m.title);");
    const [before = [], after = []] = around(source, ".delete(m.title)", ".delete(`${m.title}!`)");
    expect(after[0]).toBe(before[0]);
    expect(after[1]).not.toEqual(before[1]);
  });

  it("analyses a role again if it calls the edited method of another role", () => {
    const source = role("Shelf", "this.books.set(m.title, Desk.prototype.limit());") + role("Desk", "");
    const [before = [], after = []] = around(source, "return 4;", "return 9;");
    expect(after[0]).not.toEqual(before[0]);
  });

  describe("beside a module's object", () => {
    const source = `const limits = { books: 1 };
function limit(): number { return limits.books; }
function raise(): void { limits.books += 1; }
${role("Shelf", "this.books.set(m.title, limit());")}${role("Desk", "void m;")}`;

    it.each(["raise();", "limits.books += 1;"])("analyses all roles again if one of them gains `%s`", (statement) => {
      const [before = [], after = []] = around(source, "void m;", statement);
      expect(after[0]).not.toEqual(before[0]);
    });

    it("keeps a role if another begins to read the object", () => {
      const [before = [], after = []] = around(source, "void m;", "void limits.books;");
      expect(after[0]).toBe(before[0]);
    });

    it("analyses a role again if an edit lets unanalysed code reach the object", () => {
      const registered = `${source} declare function register(value: unknown): void; register(Desk.prototype.limit);`;
      const [before = [], after = []] = around(registered, "return 4;", "register(limits); return 4;");
      expect(after[0]).not.toEqual(before[0]);
    });
  });
});
