import { describeHandler } from "../../../plugin/describe/describeRoles.ts";
import { handlerOf, readSource, roleOf } from "../../support/protocolInMemory.ts";

it("abbreviates the keys of entries that a handler has shuffled", () => {
  const { protocol } = readSource(`@Role() export class Node {
    private readonly members = new Map<string, { alive: boolean }>();
    private last = false;
    @On() join(m: { id: string }): void { this.members.set(m.id, { alive: true }); }
    @On() pick(m: { id: string }): void {
      const all = [...this.members.values()].filter(({ alive }) => alive);
      for (let i = all.length - 1; i > 0; i--) {
        const j = Math.floor(Math.random() * (i + 1));
        [all[i], all[j]] = [all[j]!, all[i]!];
      }
      this.last = all[0]?.alive === true && this.members.has(m.id);
    }
  }`);
  const { reads } = describeHandler(handlerOf(roleOf(protocol, "Node"), "pick"), (file) => file);
  expect(reads).toContain("has members[m.id]");
  expect(reads.join("\n").length).toBeLessThan(1000);
});
