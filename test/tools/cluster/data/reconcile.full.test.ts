/** Recovers nodes whose logs must agree, after some of them were lost or replaced by old copies. */
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { backup, migrateCluster } from "../../../../tools/cluster/data/dataCommands.ts";
import { status } from "../../../../tools/cluster/process/processCommands.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import {
  Editor,
  Register,
  register,
  rewrittenRegister,
} from "../../../runtime/parts/coordination/barriers/register.ts";
import { LocalCluster } from "../../../runtime/tcp/process/localCluster.ts";
import { overwrite } from "../repartition/library.ts";

describe("a cluster with a replicated field", () => {
  const [FIRST, SECOND, COORDINATOR] = ["register-main-0", "register-main-1", "register-coordinator-0"] as const;
  const rewritten = rewrittenRegister({ durable: true, partitions: 2 });
  let cluster: LocalCluster;
  const at = (...path: readonly string[]): string => join(cluster.root, ...path);
  const logOf = (name: string): string =>
    at("data", name, "Register/register", name.replace(/^register-(\w+)-/, "$1."));

  /** Returns the epochs that the partitions have at the start, and then opens the next one. */
  async function runOnce(next: number): Promise<readonly number[]> {
    await cluster.up();
    const client = await cluster.connect(Editor, { tls: at("certs/Editor/web") });
    const call = async (message: string, payload: object, answer: string): Promise<number> => {
      const options = { answers: [answer], by: "id", deadline: 60_000 };
      const caller = client as unknown as { call(...args: unknown[]): Promise<{ payload: { epoch: number } }> };
      return (await caller.call(Register, "register", message, payload, options)).payload.epoch;
    };
    const epochs = await Promise.all(
      Array.from("abcdefgh").map((key) => call("write", { id: key, key, epoch: -1 }, "rejected")),
    );
    await call("open", { id: "open", epoch: next }, "opened");
    await client.close();
    await cluster.stop(FIRST, SECOND, COORDINATOR);
    return [...new Set(epochs)];
  }

  async function repair(): Promise<void> {
    const [program, options] = [
      { system: register, rewritten },
      { cluster: cluster.path, data: at("data") },
    ];
    await expect(migrateCluster(program, options)).rejects.toThrow("add --accept-data-loss");
    await migrateCluster(program, { ...options, acceptDataLoss: true });
    await backup(options, at("gathered"));
    await repartition({
      deployment: deploy(register, { rewritten, partitions: 3 }),
      data: at("gathered"),
      dryRun: true,
    });
  }

  beforeAll(async () => {
    cluster = await LocalCluster.plan({ system: register, rewritten }, { partitions: 2 });
    await runOnce(5);
    cpSync(at("data"), at("backup"), { recursive: true });
    await runOnce(7);
    cpSync(at("data"), at("current"), { recursive: true });
  });
  beforeEach(() => {
    for (const name of ["data", "gathered"]) rmSync(at(name), { recursive: true, force: true });
    cpSync(at("current"), at("data"), { recursive: true });
  });
  afterAll(() => cluster.close());

  const ACCIDENTS = {
    "an old copy": (name: string) => {
      rmSync(at("data", name), { recursive: true });
      cpSync(at("backup", name), at("data", name), { recursive: true });
    },
    "a lost log": (name: string) => rmSync(logOf(name), { recursive: true }),
    "an empty directory": (name: string) => {
      rmSync(at("data", name), { recursive: true });
      mkdirSync(at("data", name));
    },
  };

  describe.each(Object.entries(ACCIDENTS))("with %s", (_, damage) => {
    it.each([[SECOND], [COORDINATOR], [FIRST, COORDINATOR]])(
      "keeps the current value after a repair of %s",
      async (...names) => {
        for (const name of names) damage(name);
        await repair();
        expect(await runOnce(9)).toEqual([7]);
      },
    );
  });

  it("returns to the old value if all partitions are old copies", async () => {
    for (const name of [FIRST, SECOND]) ACCIDENTS["an old copy"](name);
    await repair();
    expect(await runOnce(9)).toEqual([5]);
  });

  it.each([SECOND, COORDINATOR])("does not start %s without its log", async (name) => {
    ACCIDENTS["a lost log"](name);
    await expect(cluster.start(name)).rejects.toThrow("riven migrate --accept-data-loss");
  });

  it.each([0, 9])("stops a partition at round %d beside a coordinator at round 2", async (round) => {
    overwrite(logOf(SECOND), { fields: new Map([["#round", round]]), journals: [] });
    for (const name of [FIRST, SECOND, COORDINATOR]) await cluster.start(name);
    await expect(cluster.nodes.get(SECOND)?.stopped).rejects.toThrow(/do not belong together.*riven migrate/);
    expect((await status(cluster.operator)).failed).toBe(true);
    await cluster.stop(FIRST, SECOND, COORDINATOR);
    await repair();
    expect(await runOnce(9)).toHaveLength(1);
  });
});
