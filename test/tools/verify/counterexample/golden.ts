/** Expected output. `UPDATE_GOLDEN=1 npx jest test/tools/verify/counterexample` regenerates the files. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const FOLDER = join(__dirname, "golden");
const UPDATE = process.env["UPDATE_GOLDEN"] === "1";

/** Reads a golden file, after writing it with `make` if it is missing or being regenerated. */
export function golden(name: string, make: () => string): string {
  const path = join(FOLDER, name);
  if (UPDATE || !existsSync(path)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, make());
  }
  return readFileSync(path, "utf8");
}
