import { removeScratchFolder } from "../../support/fixtures.ts";
import { examineProgram, expand } from "./examineShape.ts";

afterAll(removeScratchFolder);

it("verifies a reply whose forward is suppressed while another partition has not synced a larger value", async () => {
  const members = `@Durable() private readonly seen = new Map<string, number>();
    private total = 0;
    private recent = 0;
    @On() peek(_: object, from: Ref<Client>): void { from.told({ id: "", value: this.total + this.recent++ }); }
    @On() scan(m: { id: string; value: number }, from: Ref<Client>): void {
      const times = (this.seen.get(m.id) ?? 0) + 1;
      this.seen.set(m.id, times);
      if (m.value > this.total) this.total = m.value;
      from.told({ id: m.id, value: times });
    }
    @On() ask(_: object, from: Ref<Client>): void { from.told({ id: "", value: this.total }); }`;
  const plan = '{ scanner: { moves: ["scan", "seen"], by: "id", into: 2 } }';
  const files = expand({ rule: "asymmetric decoupling", members, plan }, () => 0);
  expect(await examineProgram("suppressed-forward", files, 4000)).toMatchObject({ kind: "verified" });
});
