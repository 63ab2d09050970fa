/** `riven deploy` replaces only its own files, keeps those that a migration needs, and names the next step. */
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import {
  compareVersions,
  describeVersion,
  findMigrateCommand,
  type Release,
} from "../../../../tools/cluster/deploy/diff.ts";
import { listReplaced, planReplaced, printRelease, readRelease } from "../../../../tools/cluster/deploy/history.ts";
import { issueCertificates, updateCertificates } from "../../../../tools/cluster/deploy/issueCertificates.ts";
import { renderNextSteps } from "../../../../tools/cluster/deploy/nextSteps.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { writeFiles } from "../../../support/writeFiles.ts";

const program = { system, rewritten };
const file = planCluster(program, { partitions: 3 });
const smaller = planCluster(program, { before: file, partitions: 2 });
const release: Release = { ...describeVersion(program, file, "build"), file };
let directory: string;
const list = (): readonly string[] => readdirSync(directory, { recursive: true, encoding: "utf8" }).sort();

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "riven-own-files-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

it.each(["ca.crt", "ca.key", ".gitignore", "operator/ca.crt", "operator/tls.crt", "operator/tls.key"])(
  "writes no certificates over the user's %s",
  async (name) => {
    writeFiles(directory, { [name]: "mine" });
    const before = list();
    await expect(issueCertificates(file, { directory, renew: true })).rejects.toThrow(
      `did not write ${join(directory, name)}`,
    );
    expect([list(), readFileSync(join(directory, name), "utf8")]).toEqual([before, "mine"]);
  },
);

it("renews its own certificates", async () => {
  const issued = await issueCertificates(file, { directory });
  expect(await updateCertificates(file, { directory, renew: true })).toEqual(issued);
});

it.each([[[]], [["Client/web"]]])("starts no second authority in a directory with %j", async (folders) => {
  for (const folder of folders) mkdirSync(join(directory, folder), { recursive: true });
  const before = list();
  expect(await updateCertificates(file, { directory })).toBeUndefined();
  await expect(updateCertificates(file, { directory, clients: ["Client/new"] })).rejects.toThrow("--renew");
  expect(list()).toEqual(before);
});

it("keeps an authority that the user has added for one identity", async () => {
  await issueCertificates(file, { directory });
  appendFileSync(join(directory, "operator/ca.crt"), rootCertificates[0] ?? "");
  await expect(issueCertificates(file, { directory, renew: true })).rejects.toThrow("operator/ca.crt");
});

it("refuses clients that differ only in case, also in separate runs", async () => {
  const issue = (...clients: readonly string[]): Promise<unknown> => issueCertificates(file, { directory, clients });
  await expect(issue("Client/ann", "Client/Ann")).rejects.toThrow("Client/ann and Client/Ann would share");
  await issue("Client/ann");
  await expect(issue("Client/Ann")).rejects.toThrow("Client/ann and Client/Ann would share");
});

it.each(["<<<<<<< HEAD\n", '{"version":"1.2.3"}', "null", printRelease(release).replace('"stored"', '"other"')])(
  "refuses the invalid version.json %#",
  (text) => {
    writeFiles(directory, { "version.json": printRelease(release) });
    expect(readRelease(directory)?.file).toEqual(file);
    writeFiles(directory, { "version.json": text });
    expect(() => readRelease(directory)).toThrow("version.json is damaged");
  },
);

it("keeps each replaced placement under its own name, and names it to migrate", () => {
  expect(planReplaced(directory, file, smaller)).toEqual([{ name: "replaced-1.cluster.json", file }]);
  writeFiles(directory, { "replaced-1.cluster.json": file });
  expect(planReplaced(directory, smaller, smaller)).toEqual([]);
  expect(planReplaced(directory, smaller, file)).toEqual([{ name: "replaced-2.cluster.json", file: smaller }]);
  const replaced = listReplaced(directory, smaller);
  expect(
    renderNextSteps({ file: smaller, out: "deploy", certificates: "certs", verdict: "no change", replaced }),
  ).toContain("node deploy/bundle.mjs migrate --tls certs/operator --old-cluster deploy/replaced-1.cluster.json");
});

it.each([
  ["apply", release],
  ["migrate", { ...describeVersion(program, smaller, "build"), file: smaller }],
  ["migrate --convert", { ...release, stored: {} }],
])("advises cluster.sh %s", (command, before) => {
  const migrate = findMigrateCommand(before, release);
  const steps = renderNextSteps({
    file,
    out: "deploy",
    certificates: "certs",
    image: "counter",
    migrate,
    replaced: [],
  });
  expect(steps.split("\n").at(-1)).toBe(`  sh deploy/cluster.sh ${command}`);
});

it("stops everything for a new migration, although no type has changed", () => {
  const migrating = { ...release, migration: "cents" };
  expect(compareVersions(release, migrating).verdict).toBe("stop everything");
  expect(findMigrateCommand(release, migrating)).toBe("migrate --convert");
  for (const later of [migrating, release]) expect(findMigrateCommand(migrating, later)).toBeUndefined();
});
