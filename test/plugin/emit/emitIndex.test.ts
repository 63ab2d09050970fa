import { emitComponents } from "../../../plugin/emit/emitComponents.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { rewriteByHand } from "./rewriteByHand.ts";

test.each([
  ["count = 0;", undefined],
  ["ready = Promise.resolve();", '["promises"]'],
  ["async later() {}", '["promises"]'],
  ["private readonly log = journal<string>();", '["journals"]'],
])("tells the runtime what a role with `%s` uses", (member, uses) => {
  const open = openInMemory({
    "protocol.ts": `import { journal, On, Role } from "riven";
      @Role() export class Hub { ${member} @On() submit(): void {} }`,
  });
  const model = readProtocol(open);
  const rewrite = rewriteByHand(model, { Hub: [{ name: "main", handlers: ["submit"] }] });
  const index = emitComponents(open, model, rewrite, { folder: "out" }).find(({ path }) => path === "out/index.ts");
  expect(/uses: (.*),/.exec(index?.text ?? "")?.[1]).toBe(uses);
});
