import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SystemDefinition } from "../../../../runtime/index.ts";
import { removeScratchFolder, writeToScratchFolder } from "../../../support/fixtures.ts";
import { componentsOf, openFolder, plannerFor } from "./fixedProfile.ts";

afterAll(removeScratchFolder);

it("partitions the state machine behind a log whose commands are expensive", async () => {
  const folder = "test/fixtures/optimizer/costly-commands";
  const sources = ["protocol.ts", "run.ts"].map((file) => [file, readFileSync(join(folder, file), "utf8")] as const);
  const bound = writeToScratchFolder({ name: "costly-commands", files: Object.fromEntries(sources) }, { files: [] });
  const log = (await import(join(bound, "run.ts"))) as { readonly default: SystemDefinition };
  const plan = plannerFor(openFolder(folder), log.default, { stored: 100 });
  expect(componentsOf(await plan({ machines: 7 }))).toContainEqual(expect.stringMatching(/: data by key × [2-4]$/));
});
