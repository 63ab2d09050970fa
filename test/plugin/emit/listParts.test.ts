import { listParts } from "../../../plugin/emit/listParts.ts";
import { ProgramSources } from "../../../plugin/emit/source/sources.ts";
import { deriveSchema } from "../../../plugin/frontend/schema/deriveSchema.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { rewriteByHand } from "./rewriteByHand.ts";

test.each([
  ["count = 0;", []],
  ["ready = Promise.resolve();", ["timers", "async"]],
  ["async later() {}", ["timers", "async"]],
  ["readonly audit = peer(() => Audit); @Every(9) report(): void { this.audit.record(); }", ["timers", "async"]],
  ["private readonly log = journal<string>();", ["membrane", "durable"]],
])("names the parts that a role with `%s` needs", (member, parts) => {
  const open = openInMemory({
    "protocol.ts": `import { Ask, Every, journal, On, peer, Role } from "riven";
      @Role() export class Audit { @Ask() record(): void {} }
      @Role() export class Hub { ${member} @On() submit(): void {} }`,
  });
  const model = readProtocol(open);
  const rewrite = rewriteByHand(model, {
    Hub: [
      {
        name: "main",
        handlers: model.roles.find(({ name }) => name === "Hub")?.handlers.map(({ name }) => name) ?? [],
      },
    ],
  });
  expect(listParts(model, rewrite, deriveSchema(open, model), new ProgramSources(open))).toEqual([
    ...parts,
    "validation",
  ]);
});
