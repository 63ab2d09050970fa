/** `riven verify` on an unsafe rewrite that was forced past the static checker: its report, output files and replay. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { checkFixture, readFixture } from "../../../support/fixtures.ts";
import { repository, riven, type CommandResult } from "../riven.ts";
import { itNightly } from "../../../support/tier.ts";

let scratch: string;

/** The folder is inside the repository, so that the protocol can resolve "riven". */
beforeAll(() => {
  mkdirSync(join(repository, "test/.tmp"), { recursive: true });
  scratch = mkdtempSync(join(repository, "test/.tmp/counterexample-"));
  const fixture = readFixture("acks-without-key");
  const emitted = checkFixture(fixture, true).files.map(({ path, text }) => [path, text] as const);
  for (const [path, text] of [...Object.entries(fixture.files), ...emitted]) write(join("acks", path), text);
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(scratch, path)), { recursive: true });
  writeFileSync(join(scratch, path), text);
}

function read(path: string): string {
  return readFileSync(join(scratch, path), "utf8");
}

function verify(...argv: readonly string[]): Promise<CommandResult> {
  return riven(["verify", ...argv], { cwd: scratch });
}

/** Lists the scratch folder, except for the protocol. */
function written(): readonly string[] {
  return readdirSync(scratch).filter((name) => name !== "acks");
}

test("begins with what the client saw, and fits on one screen", async () => {
  const { out } = await verify("acks");
  expect(out).toMatch(
    /^counterexample: client-1 never received `stored\(.*\)`; the original sends it\ncycle in the run/,
  );
  expect(out).toMatch(/\(1\) Store\.write {2}acks\/protocol\.ts:\d+\n\(2\) /);
  expect(out.split("\n").length).toBeLessThan(40);
});

test("prints both runs and the handlers' code with --verbose, and writes no file", async () => {
  const { exitCode, out } = await verify("acks", "--verbose");
  expect(exitCode).toBe(1);
  expect(out).toMatch(/Shrunk from \d+ steps to 4 in \d+ runs: 1 client, 1 operation, no faults\./);
  expect(out).toContain("the rewritten system");
  expect(out).toContain("no run of the original has this order");
  expect(out).toMatch(/\(1\) Store\.write {2}acks\/protocol\.ts:\d+\n> \d+ \| {3}@On\(\) write\(/);
  expect(out).toMatch(
    /runs as StoreMain\.write {2}acks\/rewritten\/store\.main\.ts:\d+, generated from lines \d+ to \d+/,
  );
  expect(written()).toEqual([]);
});

test("saves a counterexample, a test and a diagram, and replays the counterexample", async () => {
  const saved = await verify("acks", "--save", "lost.json", "--svg", "lost.svg", "--save-test", "lost.test.ts");
  expect(saved.exitCode).toBe(1);
  expect(saved.out).toContain(
    "wrote the counterexample to lost.json\nwrote the test to lost.test.ts\nwrote the diagram to lost.svg",
  );
  expect(JSON.parse(read("lost.json"))).toMatchObject({ version: 1, protocol: "acks", verdict: { kind: "cycle" } });
  expect(read("lost.svg")).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"/);
  expect(read("lost.test.ts")).toContain('import system from "./acks/run.ts";');

  const again = await verify("--replay", "lost.json");
  expect(again.exitCode).toBe(1);
  expect(again.out).toContain("cycle saved in lost.json");
  const diagramOf = (text: string): string =>
    text.slice(text.indexOf("the rewritten system"), text.indexOf("\nShrunk"));
  expect(again.out).toContain(diagramOf(saved.out));
});

/** A rewrite that changes nothing. */
const AS_WRITTEN = `import { Disk, Store } from "../protocol.ts";
  export default { components: {}, routing: { roles: {} }, used: [Disk, Store] };`;

test("reports that a saved counterexample no longer reproduces after a fix", async () => {
  await verify("acks", "--save", "old.json");
  const route = read("acks/rewritten/index.ts");
  write("fixed/protocol.ts", read("acks/protocol.ts"));
  write("fixed/run.ts", read("acks/run.ts"));
  write("fixed/rewritten/index.ts", AS_WRITTEN);
  expect(route).not.toBe(AS_WRITTEN);
  const { exitCode, out } = await verify("fixed", "--replay", "old.json", "--svg", "none.svg");
  expect(out).toContain("not reproduced cycle in store");
  expect(exitCode).toBe(0);
  expect(existsSync(join(scratch, "none.svg"))).toBe(false);
});

test("prints the counterexample as JSON", async () => {
  const { out } = await verify("acks", "--json");
  const { result } = JSON.parse(out) as { readonly result: object };
  expect(result).toMatchObject({
    verdict: "counterexample",
    violations: [{ kind: "cycle" }],
    counterexample: {
      headline: expect.stringContaining("client-1 never received") as unknown,
      setup: { clients: 1, operations: 1, partitions: null, faults: false },
      choices: { schedule: expect.any(Array) as unknown },
      problem: { kind: "cycle" },
      effort: { stepsAfter: 4 },
      diagram: { rewritten: { rows: expect.any(Array) as unknown } },
      handlers: [{ numbers: [1], original: { file: "acks/protocol.ts" } }, {}, {}],
      written: [],
    },
  });
});

test("fails if the declared clients never finish, although generated ones do", async () => {
  write(
    "echo/protocol.ts",
    `import { On, Role, type Ref } from "riven";
    @Role({ external: true }) export abstract class Client { abstract pong(m: { n: number }): void; }
    @Role() export class Echo { @On() ping(m: { n: number }, from: Ref<Client>): void { from.pong(m); } }`,
  );
  write(
    "echo/run.ts",
    `import { peer } from "riven";
    import { instances, system } from "riven/runtime";
    import { Client, Echo } from "./protocol.ts";
    class Endless extends Client {
      private readonly echo = peer(() => Echo);
      request(n: number): number { this.echo.ping({ n }); return n; }
      pong(m: { n: number }): void { this.echo.ping(m); }
    }
    export default system({ name: "echo", roles: [instances(Echo, 1)], clients: { driver: Endless } });`,
  );
  write("echo/rewritten/index.ts", "export default { components: {}, routing: { roles: {} } };");
  const { exitCode, out } = await verify("echo", "--seeds", "1");
  expect(out).toContain("did not reach quiescence");
  expect(exitCode).toBe(1);
});

itNightly("fails a replay that no longer reaches quiescence", async () => {
  await verify("acks", "--save", "old.json");
  const answer = "if (client !== undefined) this.clients.at(client).stored({ op: m.op });";
  const endless = read("acks/protocol.ts").replace(answer, "for (const disk of this.disks) disk.save(m);");
  expect(endless).not.toContain(answer);
  write("endless/protocol.ts", endless);
  write("endless/run.ts", read("acks/run.ts"));
  write("endless/rewritten/index.ts", AS_WRITTEN);
  const { exitCode, out } = await verify("endless", "--replay", "old.json");
  expect(out).toContain("not verified cycle in store");
  expect(exitCode).toBe(1);
});

test.each([
  [["acks", "--save", "nowhere/x.json"], "There is no folder nowhere to write nowhere/x.json to."],
  [["acks", "--svg", "acks"], "acks is a folder."],
  [["acks", "--save-test", "x.json"], "x.json is not a TypeScript file name."],
  [["--replay", "gone.json"], "There is no file gone.json."],
  [["--replay", "broken.json"], "broken.json cannot be replayed: it is not JSON"],
  [["--replay", "later.json"], "later.json cannot be replayed: it has version 2, and this Riven reads version 1."],
  [["--replay", "broken.json", "--seed", "1"], "option '--replay <file>' cannot be used with option '--seed <n>'"],
])("rejects the arguments %j", async (argv, message) => {
  write("broken.json", "{");
  write("later.json", '{ "format": "riven counterexample", "version": 2 }');
  const before = written();
  const { exitCode, err } = await verify(...argv);
  expect(err).toContain(message);
  expect(exitCode).toBe(2);
  expect(written()).toEqual(before);
});
