import { cpSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const repository = join(__dirname, "..", "..", "..");

/** A project with an application and the protocol that it runs, which was never built. Whoever asks removes it. */
export function makeProject(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "riven-application-")));
  for (const name of ["echo", "application.ts", "ownSystems.ts"]) {
    cpSync(join(repository, "test", "package", name), join(folder, name), { recursive: true });
  }
  symlinkSync(join(repository, "node_modules"), join(folder, "node_modules"));
  const tsconfig = { extends: join(repository, "tsconfig.json"), compilerOptions: { types: [] } };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  return folder;
}

/** What comes of the systems in `ownSystems.ts`: the rewrite goes only with the classes that it was proven for. */
export const OWN_SYSTEMS = {
  same: "rewritten",
  changed: "as written",
  mixed: expect.stringContaining("the rewrite is proven for Server and no other classes") as string,
};

/** The line of the protocol's source that a place such as `protocol.ts:13` means. */
export function lineAt(folder: string, place: string | undefined): string | undefined {
  const [file = "", line = ""] = place?.split(":") ?? [];
  return readFileSync(join(folder, "echo", file), "utf8").split("\n")[Number(line) - 1];
}
