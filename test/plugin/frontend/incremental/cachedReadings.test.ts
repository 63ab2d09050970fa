/** Reading a protocol with a warm cache must give the same result as reading it for the first time. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceFile } from "ts-morph";
import { CachedReadings } from "../../../../plugin/frontend/incremental/cachedReadings.ts";
import { openInMemory } from "../../../../plugin/frontend/project/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { validateLanguage } from "../../../../plugin/frontend/validate/validateLanguage.ts";
import { fixtureFolder, fixtureNames } from "../../../support/fixtureFolders.ts";
import { byTier } from "../../../support/tier.ts";

const names = byTier({
  standard: [
    "base-classes-in-other-files",
    "bins-by-a-function-inside-a-handler",
    "accounts-partitioned-behind-a-deduplicator",
    "acceptor-with-a-durable-sorted-log",
  ],
  long: fixtureNames(),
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
    const open = openInMemory(
      Object.fromEntries(files.map((file) => [file, readFileSync(join(folder, file), "utf8")])),
    );
    const cache = new CachedReadings();
    const check = (): void => {
      expect(readProtocol({ ...open, cache })).toEqual(readProtocol(open));
      expect(validateLanguage({ ...open, cache })).toEqual(validateLanguage(open));
    };
    check();
    const edited = (file: SourceFile, text: string): void => {
      file.replaceWithText(text);
      check();
    };
    for (const file of open.sources) {
      const text = file.getFullText();
      const methods = [...text.matchAll(/^ {2}.*\): void \{$/gm)].map(([line]) => line);
      for (const [i, edit] of edits.entries()) edited(file, edit(text, methods[i % methods.length] ?? "{"));
      edited(file, text);
    }
  });

  it("lowers only the handler that was edited", () => {
    const open = openInMemory({
      "protocol.ts": `import { On, Role } from "riven";
@Role() export class Shelf {
  private readonly books = new Map<string, number>();
  @On() put(m: { title: string }): void {
    this.books.set(m.title, 1);
  }
  @On() take(m: { title: string }): void {
    this.books.delete(m.title);
  }
}
`,
    });
    const cache = new CachedReadings();
    const bodies = (): readonly unknown[] =>
      readProtocol({ ...open, cache }).roles.flatMap(({ handlers }) => handlers.map(({ body }) => body));
    const [put, take] = bodies();
    const [file] = open.sources;
    file?.replaceWithText(file.getFullText().replace(".delete(m.title);", ".delete(`${m.title}!`);"));
    const [putAgain, takeAgain] = bodies();
    expect(putAgain).toBe(put);
    expect(takeAgain).not.toEqual(take);
  });
});
