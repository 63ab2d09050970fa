import { rmSync } from "node:fs";
import { join } from "node:path";
import { openProject } from "../../../../plugin/frontend/project/openProject.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const PROTOCOL = `import { On, Role } from "riven"; import type { Put } from "../types.js";
  @Role() export class Store { private last = ""; @On() put(m: Put): void { this.last = m.key as string; } }`;

it.each([
  ["export interface Put { key: string; [index: number]: [first: string] }", false],
  ["export interface Put { key: string; link: URL }", true],
  ["export interface Put extends DOMPointInit { key: string }", true],
  ["export interface Put { key: string; link: globalThis.URL }", true],
  [`export interface Put { key: string; headers: import("node:http").IncomingHttpHeaders }`, true],
])("given the declaration file %s, reads the host's types: %s", (declarations, readsHost) => {
  const files = { "types.d.ts": declarations, "store/protocol.ts": PROTOCOL };
  const root = writeTemporaryProject(files, { lib: ["es2023", "esnext.decorators", "dom"] });
  try {
    const opened = openProject(join(root, "store"));
    if (opened.diagnostics !== undefined) throw new Error(opened.diagnostics[0]?.message);
    const read = opened.project.project.getProgram().compilerObject.getSourceFiles();
    expect(read.some(({ fileName }) => fileName.endsWith("/lib.dom.d.ts"))).toBe(readsHost);
  } finally {
    rmSync(root, { recursive: true });
  }
});
