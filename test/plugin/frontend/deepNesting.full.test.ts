import { checkFixture } from "../../support/fixtures.ts";

it("reports a switch that is too long for the analysis of a module", () => {
  const clauses = Array.from({ length: 3000 }, (_, i) => `case "${String(i)}": return ${String(i)};`).join("\n");
  const files = {
    "protocol.ts": `import { On, Role } from "riven";
      function code(name: string): number { switch (name) { ${clauses} default: return -1; } }
      const CODE = code(" 5".trim());
      @Role() export class Server { private n = 0; @On() go(): void { this.n += CODE; } }`,
  };
  expect(checkFixture({ files }).errors).toMatchObject([
    { code: "RVN431", message: "cannot compile a `switch` with 3001 clauses" },
  ]);
});
