import type { ProtocolSchema } from "../../../../decorators/schema.ts";
import type { RestartGroup } from "../../../../tools/cluster/deploy/planCluster.ts";
import { warnOfSeparatePorts } from "../../../../tools/cluster/deploy/separatePorts.ts";

const roles = {
  Shop: { handlers: { buy: { senders: ["Stock"] } } },
  orders: { isPort: true, handlers: { find: { senders: ["Shop"] } } },
};
const schema = { roles } as unknown as ProtocolSchema;
const node = (name: string, ...processes: readonly string[]): RestartGroup => ({
  node: name,
  processes,
  volatile: [],
  stopsTogether: false,
});

it("warns of a port only for the nodes that call it from several processes", () => {
  expect(warnOfSeparatePorts(schema, [node("Shop/east", "a"), node("Stock/stock", "b", "c")])).toEqual([]);
  expect(warnOfSeparatePorts(schema, [node("Shop/east", "a"), node("Shop/west", "b", "c")])).toEqual([
    expect.stringContaining("the port orders exists once in each process of Shop/west, so"),
  ]);
});
