import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

it("exits if the supervisor disconnected before the process had loaded", async () => {
  const child = fork(join(__dirname, "lateChild.ts"), { execArgv: ["--import", "tsx"] });
  await once(child, "message");
  child.disconnect();
  expect(await once(child, "exit")).toEqual([0, null]);
});
