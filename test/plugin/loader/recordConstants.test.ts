import { transformSync } from "esbuild";
import { ts } from "ts-morph";
import { guardCode } from "../../../runtime/state/constants/guardCode.ts";
import type { ModuleConstant } from "../../../runtime/state/constants/moduleConstant.ts";
import { bindModule } from "../../../plugin/loader/bindModule.ts";

const SOURCE = "const SIZES = [1]; export const LIMITS = { max: 1 }; export const sizes = () => SIZES;";

function freezeConstants(constants: readonly ModuleConstant[]): void {
  guardCode({ constants, frozenRoles: [] }, "process");
}

/** Unlike `node:vm`, `Function` runs code in Jest's sandbox, where the runtime looks for the record. */
function evaluate(expression: string): unknown {
  // oxlint-disable-next-line typescript/no-implied-eval
  const run = new Function(`return ${expression};`) as () => unknown;
  return run();
}

it.each([
  ["tsc", ts.transpile(SOURCE, { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2020 })],
  ["esbuild", transformSync(SOURCE, { format: "cjs" }).code],
  ["tsx", transformSync(SOURCE, { format: "cjs", minifyWhitespace: true, banner: "(()=>{", footer: "})()" }).code],
])("records the constants of a CommonJS module as %s compiles it", (_, compiled) => {
  const code = bindModule(compiled, "/limits.js")?.code ?? "";
  const loaded: unknown = evaluate(
    `((module) => { const { exports } = module; ${code}; return module.exports; })({ exports: {} })`,
  );
  const { LIMITS, sizes } = loaded as { readonly LIMITS: object; readonly sizes: () => object };
  freezeConstants([
    { name: "LIMITS", file: "limits.ts", value: LIMITS },
    { name: "SIZES", file: "limits.ts", beside: sizes },
  ]);
  expect([LIMITS, sizes()].map(Object.isFrozen)).toEqual([true, true]);
});

it("refuses a bundle that has run to its end before the start", () => {
  const bundle = `const LIMITS = { max: 1 };
    const constants = [{ name: "LIMITS", file: "limits.ts", value: LIMITS }];
    LIMITS.max = 0;`;
  const code = bindModule(bundle, "/bundle.js")?.code ?? "";
  const constants = evaluate(`(() => { ${code}; return constants; })()`) as readonly ModuleConstant[];
  expect(() => freezeConstants(constants)).toThrow("A bundler needs riven/unplugin");
});
