/** The page template and the SVG renderer. The package ships both prebuilt; a source checkout builds them on demand. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Layouts } from "./layout/layout.ts";
import type { View } from "./layout/scene.ts";
import type { Picture } from "./picture/picture.ts";

export interface BuiltPage {
  readonly page: string;
  readonly renderStill: (picture: Picture, layouts: Layouts, view: View) => string;
}

const folder = fileURLToPath(new URL("page/", import.meta.url));

export function builtPage(): BuiltPage {
  if (existsSync(join(folder, "page.html"))) return load(folder);
  using scratch = mkdtempDisposableSync(join(tmpdir(), "riven-page-"));
  execFileSync(process.execPath, [join(folder, "build.mjs"), scratch.path], { stdio: ["ignore", "ignore", "inherit"] });
  return load(scratch.path);
}

function load(from: string): BuiltPage {
  const still = createRequire(import.meta.url)(join(from, "still.cjs")) as Pick<BuiltPage, "renderStill">;
  return { page: readFileSync(join(from, "page.html"), "utf8"), renderStill: still.renderStill };
}
