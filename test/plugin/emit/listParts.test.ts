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
  ["private readonly log = journal<string>();", ["membrane", "durable"]],
])("names the parts that a role with `%s` needs", (member, parts) => {
  const open = openInMemory({
    "protocol.ts": `import { journal, On, Role } from "riven";
      @Role() export class Hub { ${member} @On() submit(): void {} }`,
  });
  const model = readProtocol(open);
  const rewrite = rewriteByHand(model, { Hub: [{ name: "main", handlers: ["submit"] }] });
  expect(listParts(model, rewrite, deriveSchema(open, model), new ProgramSources(open))).toEqual([
    ...parts,
    "validation",
  ]);
});
