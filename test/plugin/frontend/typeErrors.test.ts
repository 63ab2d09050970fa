/** A file that does not type-check gets TypeScript's error at the author's line, and never one in a generated file. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../../../plugin/compile.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";

const protocol = (heritage = "", imports = ""): string => `import { On, Role } from "riven"; ${imports}
  @Role() export class Store ${heritage} { private seen = new Set<string>(); @On() put(m: { key: string }): void { this.seen.add(m.key); } }`;

const plan = (ending: string, more = ""): string => `import { plan } from "riven";
  import { Store } from "./protocol${ending}";
  export default plan(Store, { main: { by: "key", into: 3 } }); ${more}`;

function errorsIn(files: { readonly [path: string]: string }): readonly string[] {
  const root = writeTemporaryProject(files, { allowImportingTsExtensions: false });
  try {
    return compile(join(root, "store")).diagnostics.map(
      ({ code, span }) => `${code} ${span.file}:${String(span.line)}`,
    );
  } finally {
    rmSync(root, { recursive: true });
  }
}

it("reports an import of a .ts file that the options forbid", () => {
  expect(errorsIn({ "store/protocol.ts": protocol(), "store/riven.plan.ts": plan(".ts") })).toEqual([
    "RVN100 store/riven.plan.ts:2",
  ]);
});

it("reports any other error in a plan", () => {
  const files = {
    "store/protocol.ts": protocol(),
    "store/riven.plan.ts": plan(".js", "\nexport const n: number = '';"),
  };
  expect(errorsIn(files)).toEqual(["RVN100 store/riven.plan.ts:4"]);
});

it("reports an error that a component would copy from outside the protocol's folder", () => {
  const files = {
    "base.ts": `import { On } from "riven";\nexport class Base { @On() ping(m: { key: string }): void { const n: number = m.key; void n; } }`,
    "store/protocol.ts": protocol("extends Base", `import { Base } from "../base.js";`),
    "store/riven.plan.ts": plan(".js"),
  };
  expect(errorsIn(files)).toEqual(["RVN100 base.ts:2"]);
});
