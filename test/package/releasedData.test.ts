/** Opens what the release has stored, with today's compiler and runtime, and without `riven migrate`. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { readClusterFile } from "../../runtime/tcp/cluster/clusterFile.ts";
import { withFreePorts } from "../runtime/tcp/process/localCluster.ts";
import { writeFiles } from "../support/writeFiles.ts";
import { copyReleasedProject, RIVEN, runNode } from "./releasedProject.ts";

/** The printed values of the running system, and those of the plain class. */
interface Comparison {
  readonly actual: readonly string[];
  readonly expected: readonly string[];
}

let project: string;
let results: { readonly [directory: string]: Comparison & { readonly journal?: Comparison } };

beforeAll(async () => {
  project = copyReleasedProject();
  const cluster = readClusterFile(join(project, "riven.cluster.json"));
  writeFiles(project, { "riven.cluster.json": await withFreePorts(cluster) });
  await Promise.all(["vault", "registry"].map((folder) => runNode(project, RIVEN, "build", folder, "--no-verify")));
  results = JSON.parse(await runNode(project, "--import", "tsx", "reopen.ts")) as typeof results;
});

afterAll(() => rmSync(project, { recursive: true, force: true }));

describe.each(["stopped", "killed"])("after the release was %s", (ending) => {
  it.each(["vault", "registry", "cluster"])("the %s has every value, writes on, and opens again", (name) => {
    const result = results[`data/${ending}/${name}`];
    expect(result?.actual).toHaveLength(3);
    expect(result?.actual).toEqual(result?.expected);
  });

  it.each(["registry", "cluster"])("the journal of the %s has the old and the new entries", (name) => {
    const journal = results[`data/${ending}/${name}`]?.journal;
    expect(journal?.actual).toHaveLength(18);
    expect(journal?.actual).toEqual(journal?.expected);
  });
});
