import { instances, start, system } from "riven/runtime";
import { LIMIT_BYTES, MESSAGE_BYTES } from "../../../runtime/threads/backlogs.ts";
import { Client, Consumer, Producer } from "./pipeline/protocol.ts";
import rewritten from "./pipeline/rewritten/index.ts";

const pipeline = system({ name: "pipeline", roles: [instances(Producer, ["p"]), instances(Consumer, ["c"])] });

it("pauses a thread that would flood a slower one", async () => {
  const embedded = await start({ system: pipeline, rewritten, threads: 2, clients: { Client: ["app"] } });
  const client = embedded.connect(Client);
  const finished = new Promise<{ greatestLead: number }>((resolve) => client.on("finished", resolve));
  await client.send(Producer, "p", "produce", { total: 100_000 });
  const { greatestLead } = await finished;
  await embedded.stop();
  // The allowance covers the confirmations that wait while the producer is paused.
  expect(greatestLead).toBeLessThan((2 * LIMIT_BYTES) / MESSAGE_BYTES);
});
