/** A package that draws a random value inside `pure`. */
import { rmSync } from "node:fs";
import { compile } from "../../../plugin/compile.ts";
import { verifyOutput } from "../../../tools/build/verifyOutput.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";

function verify(result: string) {
  const root = writeTemporaryProject({
    "node_modules/measure/package.json": JSON.stringify({ name: "measure", type: "module", main: "index.js" }),
    "node_modules/measure/index.d.ts": "export declare function measure(text: string): number;",
    "node_modules/measure/index.js": `import { randomUUID } from "node:crypto";
      export function measure(text) {
        const document = { peer: Math.random(), id: randomUUID(), text };
        return ${result};
      }`,
    "sizes.ts": `import { Ask, Durable, pure, Service } from "riven";
      import { measure } from "measure";
      const sizeOf = pure((text: string): number => measure(text));
      @Service() export class Sizes {
        @Durable() private readonly sizes = new Map<string, number>();
        @Ask() add(id: string, text: string): number {
          const size = (this.sizes.get(id) ?? 0) + sizeOf(text);
          this.sizes.set(id, size);
          return size;
        }
      }`,
  });
  try {
    return verifyOutput(compile(root));
  } finally {
    rmSync(root, { recursive: true });
  }
}

it("passes if no result depends on the draw", () => {
  const { diagnostics, report } = verify("document.text.length");
  expect([diagnostics, report?.caveats]).toEqual([[], []]);
  expect(report?.runs).toBeGreaterThan(0);
});

it("names the call and the package if one does", () => {
  const { diagnostics, report } = verify("document.peer");
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN432"]);
  expect(report?.counterexample?.problem.summary).toMatch(/^Math\.random\(\) was called[^]*package measure/);
});
