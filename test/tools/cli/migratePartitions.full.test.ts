/** Tests `riven migrate` on the data of a small hand-written system. */
import { rmSync } from "node:fs";
import { basename, join } from "node:path";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { EXAMPLE, library, rewrittenLibrary, store } from "../cluster/repartition/library.ts";
import { riven, type CommandResult } from "./riven.ts";

let folder: string;

beforeAll(() => {
  folder = writeTemporaryProject({
    "protocol.ts": `import { On, Role } from "riven";
      @Role() export class Library { @On() lend(_m: { readonly title: string }): void {} }`,
    "run.ts": "",
    "rewritten/index.ts": "",
  });
  store(join(folder, "data"), EXAMPLE);
});
afterAll(() => rmSync(folder, { recursive: true }));

const migrate = (...argv: readonly string[]): Promise<CommandResult> =>
  riven(["migrate", ...argv], {
    cwd: folder,
    importModule: (file) => Promise.resolve({ default: basename(file) === "run.ts" ? library : rewrittenLibrary }),
  });

test("prints the planned moves in a dry run", async () => {
  const { exitCode, out } = await migrate("--data", "data", "--dry-run");
  expect(exitCode).toBe(0);
  expect(out).toMatch(/^Library\/east#desk: entries per partition:( \d+){3}\n/);
  expect(out).toContain("Nothing was changed: this was a dry run.\n");
});

test("exits with 1 for state that cannot be moved, and with 2 for invalid arguments", async () => {
  store(join(folder, "odd"), { ...EXAMPLE, lent: JSON.parse('{"1":2,"2":3,"3":4}') as (typeof EXAMPLE)["lent"] });
  const odd = await migrate("--data", "odd", "--json");
  expect(odd.exitCode).toBe(1);
  expect(JSON.parse(odd.out)).toMatchObject({
    command: "migrate",
    result: { refused: expect.stringMatching(/^Library\/east#desk: lent is a record/) as unknown },
  });
  const nowhere = await migrate("--data", "nowhere");
  expect([nowhere.exitCode, nowhere.err]).toEqual([
    2,
    `error: There is no data directory ${join(folder, "nowhere")}.\n`,
  ]);
  expect((await migrate()).exitCode).toBe(2);
  expect((await migrate("--data", "data", "--partitions", "0")).exitCode).toBe(2);
});

test("moves the state, names the backup, and is idempotent", async () => {
  const { exitCode, out } = await migrate("--data", "data", "--partitions", "5", "--json");
  expect(exitCode).toBe(0);
  expect(JSON.parse(out)).toMatchObject({
    ok: true,
    result: {
      refused: null,
      backup: join(folder, "data", "backup-1"),
      moves: [
        { component: "Library/east#desk", from: 1, to: 5, journalRecords: 2 },
        { component: "Library/west#desk", from: 1, to: 5, journalRecords: 2 },
      ],
    },
  });
  expect((await migrate("--data", "data", "--partitions", "5")).out).toBe("The data fits already.\n");
});
