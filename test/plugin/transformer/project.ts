import { cpSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const repository = join(__dirname, "..", "..", "..");

/** Creates a temporary project with an application and an unbuilt protocol. The caller must remove it. */
export function makeProject(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "riven-application-")));
  for (const name of ["echo", "application.ts", "ownSystems.ts"]) {
    cpSync(join(repository, "test", "package", name), join(folder, name), { recursive: true });
  }
  // No command completes unless the integration has bound the protocol's promises and timers.
  const protocol = join(folder, "echo", "protocol.ts");
  const reply = "from.echoed({ id: m.id, times });";
  const delayed = `void (async () => { await new Promise((resolve) => setTimeout(resolve, 0)); ${reply} })();`;
  writeFileSync(protocol, readFileSync(protocol, "utf8").replace(reply, delayed));
  symlinkSync(join(repository, "node_modules"), join(folder, "node_modules"));
  const tsconfig = {
    extends: join(repository, "tsconfig.json"),
    compilerOptions: { types: [], lib: ["es2023", "esnext.decorators", "dom"] },
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  return folder;
}

/** The expected results for `ownSystems.ts`: a rewrite applies only to the exact classes that it was checked for. */
export const OWN_SYSTEMS = {
  same: "rewritten",
  changed: expect.stringContaining("has no build") as string,
  mixed: expect.stringContaining("the rewrite is proven for Server and no other classes") as string,
};

/** Returns the source line at a location such as `protocol.ts:13`. */
export function lineAt(folder: string, place: string | undefined): string | undefined {
  const [file = "", line = ""] = place?.split(":") ?? [];
  return readFileSync(join(folder, "echo", file), "utf8").split("\n")[Number(line) - 1];
}
