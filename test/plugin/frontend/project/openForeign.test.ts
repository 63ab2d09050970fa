/** A host's program must give the same diagnostics, fixes and components as a project that Riven opens itself. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Project } from "ts-morph";
import { openForeign } from "../../../../plugin/frontend/project/openForeign.ts";
import { isProtocolFile, PLAN_FILE } from "../../../../plugin/frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../../../plugin/frontend/project/project.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { fixtureFolder, fixtureNames } from "../../../support/fixtureFolders.ts";

const root = join(__dirname, "../../../..");
const project = new Project({ tsConfigFilePath: join(root, "tsconfig.json"), skipAddingFilesFromTsConfig: true });

/** Covers accepted and refused protocols, several files, and imports from outside the folder. */
const folders = [
  ...fixtureNames()
    .filter((_, i) => i % 50 === 0)
    .map(fixtureFolder),
  join(root, "samples/lock-server"),
];

const opened = folders.map((folder): OpenProject => {
  const open = (name: string) => project.addSourceFileAtPath(join(folder, name));
  const plan = existsSync(join(folder, PLAN_FILE)) ? open(PLAN_FILE) : undefined;
  return { root, folder, project, sources: readdirSync(folder).filter(isProtocolFile).map(open), plan };
});

test.each(opened.map((open) => [open.folder.slice(root.length + 1), open] as const))("%s", (_name, open) => {
  const program = project.getProgram().compilerObject;
  const foreign = openForeign(program, {
    root,
    folder: open.folder,
    files: open.sources.map((file) => file.getFilePath()),
    plan: open.plan?.getFilePath(),
  });
  const fixes = open === opened[0]; // each candidate costs a compilation
  const [theirs, ours] = [foreign, open].map((one) => compileProject(one, { fixes }));
  expect(theirs?.diagnostics).toEqual(ours?.diagnostics);
  expect(theirs?.files).toEqual(ours?.files);
});
