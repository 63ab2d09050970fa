import { rmSync } from "node:fs";
import { join } from "node:path";
import { findProtocol } from "../../../../plugin/editor/engine/findProtocol.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

it.each([
  ['import { system } from "riven/runtime";', "service"],
  ["console.log();", "service/roles"],
])("places a role below a run.ts with `%s` in the protocol %s", (text, folder) => {
  const role = "service/roles/store.ts";
  const root = writeTemporaryProject({
    "service/run.ts": text,
    [role]: 'import { Role } from "riven"; @Role() class Store {}',
  });
  const found = findProtocol(join(root, role), new Map());
  rmSync(root, { recursive: true });
  expect(found).toBe(join(root, folder));
});
