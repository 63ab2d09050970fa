import { Project, ts } from "ts-morph";
import { adaptSystem } from "../../../plugin/transformer/adaptModule.ts";

it("adds an import that type-checks without `allowImportingTsExtensions`, as `ts-loader` requires", () => {
  const compilerOptions = { module: ts.ModuleKind.Preserve, strict: true };
  const project = new Project({ useInMemoryFileSystem: true, compilerOptions });
  project.createSourceFile("/shop/rewritten/index.ts", "export default {};");
  const { code } = adaptSystem('export default { name: "shop" };', "/shop/run.ts", {});
  project.createSourceFile("/shop/run.ts", code);
  expect(code).toContain("./rewritten/index.ts");
  expect(project.getPreEmitDiagnostics().map((one) => one.getCode())).toEqual([]);
});
