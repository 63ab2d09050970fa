/** Runs the two ends of a logged channel on real logs, across restarts and repartitioning. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { start } from "../../../../runtime/loading/start.ts";
import { listPendingForwards, LOGGED, logPath } from "../../../../runtime/index.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { checkFixture, loadBoth, readFixture, removeScratchFolder } from "../../../support/fixtures.ts";

afterAll(removeScratchFolder);

interface Caller {
  call(role: unknown, id: string, message: string, payload: object, options: object): Promise<unknown>;
}

it("counts every ticket once, whatever the number of partitions", async () => {
  const fixture = readFixture("durable-on-both-sides-in-partitions");
  const { system, rewritten } = await loadBoth(fixture, checkFixture(fixture));
  const data = mkdtempSync(join(tmpdir(), "riven-outbox-"));
  const turnstile = system.roles[0]?.role;
  const steward = Object.getPrototypeOf([system.clients].flat()[0]?.driver) as new () => object;
  let tickets = 0;
  for (const partitions of [2, 2, 3, 1]) {
    if (tickets > 0) await repartition({ deployment: deploy(system, { rewritten, partitions }), data });
    const running = await start({ system, rewritten, partitions, data });
    const client = running.connect(steward) as unknown as Caller;
    const call = (message: string, payload: object, answer: string): Promise<unknown> =>
      client.call(turnstile, "turnstile-1", message, payload, { answers: [answer] });
    for (let i = 0; i < 4; i++) await call("scan", { ticket: `t${String(tickets++)}` }, "pass");
    await call("scan", { ticket: "t0" }, "pass");
    expect(await call("ask", { gate: "north" }, "attendance")).toMatchObject({ payload: { visitors: tickets } });
    await running.stop();
  }
  rmSync(data, { recursive: true });
});

it("reports only the forwards above the receiver's number as pending", () => {
  const [scanner, main] = ["scanner", "main"].map((component) => ({
    role: "Turnstile",
    id: "a",
    component,
    partition: 0,
  }));
  if (scanner === undefined || main === undefined) throw new Error("There are two components.");
  const logs = new Map<string, ReadonlyMap<string, unknown>>([
    [logPath(scanner), new Map([[LOGGED.forwards, { 4: ["applied"], 5: ["pending"] }]])],
    [logPath(main), new Map([[LOGGED.applied, { "scanner.0": 4, "scanner.1": 9 }]])],
  ]);
  expect(listPendingForwards(logs)).toEqual([[scanner, ["pending"]]]);
});
