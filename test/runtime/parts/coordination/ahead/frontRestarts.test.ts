import { deploy } from "../../../../../runtime/system/deploy.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { nodeShapeOf } from "../../../../../runtime/tcp/process/nodeProcess.ts";
import { checkFixture, loadBoth, readFixture, removeScratchFolder } from "../../../../support/fixtures.ts";

const RUN = `import { instances, system } from "riven/runtime";
import { Server } from "./protocol.ts";
export default system({ name: "upload", roles: [instances(Server, ["server"])] });`;

afterAll(removeScratchFolder);

it.each([
  ["restarts the node with a front that carries `@Fifo` messages", "@Fifo() ", ["front", "main"]],
  ["restarts any other front alone", "", ["main"]],
])("%s", async (_, marker, volatile) => {
  const { name, files } = readFixture("front-crash-leaves-a-gap");
  const protocol = files["protocol.ts"]?.replaceAll("@Fifo() ", marker) ?? "";
  const fixture = { name, files: { ...files, "protocol.ts": protocol, "run.ts": RUN } };
  const { system, rewritten } = await loadBoth(fixture, checkFixture(fixture));
  const deployment = deploy(system, { rewritten });
  const placements = deployment.instances.map((instance) => ({
    name: instance.component,
    instances: [instance],
    address: undefined,
  }));
  const nodes = deployment.nodes.filter(({ role }) => role === "Server");
  expect(nodes.map((node) => nodeShapeOf({ deployment, parts: ALL_PARTS, placements }, node).volatile)).toEqual([
    volatile,
  ]);
});
