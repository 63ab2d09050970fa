import { rmSync } from "node:fs";
import { join } from "node:path";
import { openForNode, openProject } from "../../../../plugin/frontend/project/openProject.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const PROTOCOL = `import { On, Role } from "riven"; import type { Put } from "../types.js";
  @Role() export class Store { private last = ""; @On() put(m: Put): void { this.last = m.key as string; } }`;

it.each([
  ["types.ts", "export interface Put { key: string; [index: number]: [first: string] }", false],
  ["types.ts", "export interface Put { key: string; link: URL }", true],
  ["types.ts", "export interface Put { key: string; link: globalThis.URL }", true],
  ["types.ts", `export interface Put { key: string; headers: import("node:http").IncomingHttpHeaders }`, true],
  ["types.d.ts", "export interface Put extends DOMPointInit { key: string }", true],
  ["types.js", "/** @typedef {{ key: string, link: URL }} Put */ export {};", true],
])("given %s with %s, reads the host's types: %s", (path, text, readsHost) => {
  const files = { [path]: text, "store/protocol.ts": PROTOCOL };
  const root = writeTemporaryProject(files, { lib: ["es2023", "esnext.decorators", "dom"], allowJs: true });
  try {
    const opened = openProject(join(root, "store"));
    if (opened.diagnostics !== undefined) throw new Error(opened.diagnostics[0]?.message);
    const read = opened.project.program.getSourceFiles();
    expect(read.some(({ fileName }) => fileName.endsWith("/lib.dom.d.ts"))).toBe(readsHost);
  } finally {
    rmSync(root, { recursive: true });
  }
});

it.each([
  ["types.ts", "export interface Put { key: string; link: URL }", true],
  ["types.d.ts", `export * as self from "./types.js"; export interface Put { key: string; link: URL }`, true],
  ["types.ts", "export interface Put { key: string; at: DOMPointInit }", false],
  ["types.d.ts", "export interface Put extends DOMPointInit { key: string }", false],
  ["types.d.ts", "export interface Put { key: string; page: typeof document.title }", false],
])("given %s with %s, opens the project without the browser's types: %s", (path, text, opens) => {
  const files = { [path]: text, "store/protocol.ts": PROTOCOL };
  const root = writeTemporaryProject(files, {
    lib: ["es2023", "esnext.decorators", "dom"],
    types: ["node"],
    typeRoots: [join(process.cwd(), "node_modules/@types")],
  });
  try {
    const names = openForNode(join(root, "store"))
      ?.program.getSourceFiles()
      .map(({ fileName }) => fileName);
    expect(names?.every((name) => !name.endsWith("/lib.dom.d.ts")) ?? false).toBe(opens);
  } finally {
    rmSync(root, { recursive: true });
  }
});
