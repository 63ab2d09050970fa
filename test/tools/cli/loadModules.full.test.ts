/** Commands that execute a protocol, with output that is current, outdated or absent. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeFiles } from "../../support/writeFiles.ts";
import { repository, riven, type CommandResult } from "./riven.ts";

mkdirSync(join(repository, "test/.tmp"), { recursive: true });
const folder = mkdtempSync(join(repository, "test/.tmp/stale-"));
afterAll(() => rmSync(folder, { recursive: true }));

const inFolder = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd: folder });
const run = (): Promise<CommandResult> => inFolder("run", "--json", "--seconds", "0.05", "--warm-up", "0.01");

function writeProtocol(step: number): void {
  const text = `import { Durable, On, Role, type Ref } from "riven";
@Role({ external: true })
export abstract class Client {
  abstract value(m: { key: string; n: number }): void;
}
@Role()
export class Store {
  @Durable() private readonly counts = new Map<string, number>();
  @On() add(m: { key: string }, from: Ref<Client>): void {
    const n = (this.counts.get(m.key) ?? 0) + ${String(step)};
    this.counts.set(m.key, n);
    from.value({ key: m.key, n });
  }
}
`;
  writeFileSync(join(folder, "protocol.ts"), text);
}

test("runs a protocol without a plan as written, without a build", async () => {
  writeProtocol(1);
  expect(JSON.parse((await run()).out)).toMatchObject({ ok: true, result: { rewritten: false } });
});

test("refuses outdated output, and warns when verifying it", async () => {
  const plan = `import { plan } from "riven";
import { Store } from "./protocol.ts";
export default plan(Store, { main: { by: "key", into: 2 } });
`;
  writeFileSync(join(folder, "riven.plan.ts"), plan);
  expect((await inFolder("build", "--no-verify")).exitCode).toBe(0);
  expect(JSON.parse((await run()).out)).toMatchObject({ ok: true, result: { rewritten: true } });

  writeProtocol(2);
  for (const argv of [["run"], ["bench"], ["migrate", "--data", "d"]]) {
    const { exitCode, err } = await inFolder(...argv);
    expect([exitCode, err]).toEqual([2, expect.stringMatching(/rewritten is out of date.*\n.*riven build/)]);
  }
  expect((await inFolder("verify", "--seeds", "1")).err).toMatch(/^warning: rewritten is out of date/);

  const index = join(folder, "rewritten/index.ts");
  writeFileSync(index, `// SPDX-License-Identifier: MIT\n${readFileSync(index, "utf8")}`);
  expect((await inFolder("run")).err).toMatch(/rewritten is out of date/);
});

describe("when the types of a role cannot be read", () => {
  const commands = [["run"], ["up"], ["deploy"], ["migrate", "--data", "d"]];
  const systemOf = (protocol: string): string => `import { instances, system } from "riven/runtime";
import { Client, Store } from "${protocol}";
class Driver extends Client { request(): undefined {} value(): void {} }
export default system({ name: "store", roles: [instances(Store, 1)], clients: { driver: Driver } });
`;
  const otherRole = `import { Role } from "riven"; @Role() export class Other {}`;

  test.each([
    ["the folder declares no role", "empty", {}, /role Store is not declared/],
    ["the folder declares only other roles", "other", { "protocol.ts": otherRole }, /role Store is not declared/],
    [
      "an imported type does not resolve",
      "unresolved",
      { "protocol.ts": `import type { Gone } from "./gone.ts"; export type T = Gone; ${otherRole}` },
      /cannot be read.*RVN100/s,
    ],
    [
      "the folder declares another class of the role's name",
      "namesake",
      { "protocol.ts": otherRole.replace("Other", "Store") },
      /runs a different class Store/,
    ],
    ["two roles share a name", "twice", { "a.ts": otherRole, "v1/a.ts": otherRole }, /cannot be read.*RVN133/s],
    [
      "tsconfig.json is invalid",
      "invalid",
      { "protocol.ts": otherRole, "tsconfig.json": `{ "compilerOptions": { "unheardOf": true } }` },
      /cannot be read.*tsconfig\.json.*RVN400/s,
    ],
  ])("refuses to run if %s", async (_title, name, files, message) => {
    writeProtocol(1);
    writeFiles(join(folder, name), { ...files, "run.ts": systemOf("../protocol.ts") });
    for (const argv of commands) {
      const { exitCode, err } = await inFolder(...argv, name);
      expect([exitCode, err]).toEqual([2, expect.stringMatching(message)]);
    }
  });
});

test.each([
  [
    "a type that does not resolve",
    "generated",
    'export type { Count } from "./gone.ts";',
    /the data of `counts`.*RVN195/,
  ],
])("refuses to store a durable field whose type contains %s", async (_title, name, types, message) => {
  writeProtocol(1);
  const protocol = readFileSync(join(folder, "protocol.ts"), "utf8").replace("number>()", "number | Count>()");
  writeFiles(join(folder, name), {
    "types.ts": types,
    "p/protocol.ts": `import type { Count } from "../types.ts";\n${protocol}`,
  });
  const { exitCode, err } = await inFolder("run", `${name}/p`, "--data", `${name}/data`, "--seconds", "0.05");
  expect([exitCode, err]).toEqual([2, expect.stringMatching(message)]);
  expect(existsSync(join(folder, name, "data"))).toBe(false);
});

test.each([
  [
    "run.ts",
    "subclass",
    "Store",
    "class Extended extends Store { @Durable() private more = 0; }",
    /different class Store/,
  ],
  ["the folder", "hidden", "Extended", "", /no type for the durable field Store\.more/],
])(
  "refuses a subclass in %s that adds a durable field to a role",
  async (_title, name, imported, declared, message) => {
    writeProtocol(1);
    const protocol = readFileSync(join(folder, "protocol.ts"), "utf8");
    const hidden = `${protocol.replace("export class Store", "class Store")}
    export class Extended extends Store { @Durable() private more = 0; }`;
    writeFiles(join(folder, name), {
      "protocol.ts": declared === "" ? hidden : protocol,
      "run.ts": `import { Durable } from "riven"; import { instances, system } from "riven/runtime";
      import { Client, ${imported} } from "./protocol.ts"; ${declared}
      class Driver extends Client { request(): undefined {} value(): void {} }
      export default system({ name: "store", roles: [instances(Extended, 1)], clients: { driver: Driver } });`,
    });
    const { exitCode, err } = await inFolder("run", name, "--data", `${name}/data`, "--seconds", "0.05");
    expect([exitCode, err]).toEqual([2, expect.stringMatching(message)]);
  },
);
