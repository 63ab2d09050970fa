import { lowerDecorators } from "../../../plugin/transformer/lowerDecorators.ts";
import { hasDecorator } from "../../../plugin/frontend/project/scanModule.ts";
import { Workspace } from "../editor/lsp/editor.ts";

const ROLE = 'import { Role } from "riven";\n@Role()\nexport class Store {}\n';
const workspace = new Workspace();
afterAll(() => workspace.remove());

test("lowers standard decorators regardless of the target", () => {
  workspace.write("next/tsconfig.json", JSON.stringify({ compilerOptions: { target: "esnext" } }));
  const lowered = lowerDecorators(ROLE, workspace.at("next/protocol.ts"));
  expect(lowered?.code).toContain("Role()");
  expect(hasDecorator(lowered?.code ?? ROLE, "lowered.ts")).toBe(false);
});

test("leaves legacy decorators, and modules that do not use Riven, to the bundler", () => {
  workspace.write("legacy/tsconfig.json", JSON.stringify({ compilerOptions: { experimentalDecorators: true } }));
  expect(lowerDecorators(ROLE, workspace.at("legacy/protocol.ts"))).toBeUndefined();
  expect(lowerDecorators(ROLE.replace("riven", "other"), workspace.at("other.ts"))).toBeUndefined();
});
