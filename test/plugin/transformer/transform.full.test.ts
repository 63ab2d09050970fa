import { rmSync } from "node:fs";
import { join } from "node:path";
import { BuiltProtocols } from "../../../plugin/transformer/builtProtocols.ts";
import { prepareSource, renderAll } from "../../../plugin/transformer/transform.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven } from "../../tools/cli/riven.ts";

const PROTOCOL = `
import { Ask, Durable, Role } from "riven";
class Tally { @Durable() n = 0; }
@Role({ external: true }) export abstract class Client {}
@Role() export class Counter {
  private readonly tally = new Tally();
  @Ask() add(): number { return ++this.tally.n; }
}`;
const RUN = `
import { instances, system } from "riven/runtime";
import { Counter } from "./protocol.ts";
export default system({ name: "counter", roles: [instances(Counter, 1)] });`;

it("refuses a protocol that runs as written if it has an error of the language, as the commands do", async () => {
  const root = writeTemporaryProject({ "protocol.ts": PROTOCOL, "run.ts": RUN });
  try {
    const prepared = prepareSource(RUN, join(root, "run.ts"), { rewrite: false }, new BuiltProtocols(() => []));
    expect(renderAll(prepared?.built ?? [], "error")).toContain("RVN120");
    expect((await riven(["run", "--base"], { cwd: root })).err).toContain("RVN120");
  } finally {
    rmSync(root, { recursive: true });
  }
});
