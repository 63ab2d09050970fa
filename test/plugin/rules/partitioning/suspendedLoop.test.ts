/** An escalation would undo a removal by inserting the entry again, which a suspended loop could notice. */
import { compileBothForms } from "../../../support/bothForms.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const MEMBERS = `private readonly rooms = new Map<string, Set<string>>();
  private readonly gates = new Map<string, (value: number) => void>();
  @Ask() async visit(m: { k: string }): Promise<string> {
    const tags = new Set(["a", "b", "c"]);
    this.rooms.set(m.k, tags);
    let seen = "";
    for (const tag of tags) {
      seen += tag;
      if (seen === "ab") await new Promise<number>((resolve) => this.gates.set(m.k, resolve));
    }
    return seen;
  }
  @Ask() isOpen(m: { k: string }): boolean { return this.rooms.has(m.k); }
  @Ask() resume(m: { k: string }): void { this.gates.get(m.k)?.(0); }
  @Ask() move(m: { k: string; to: string }): void {
    if (this.rooms.get(m.k)?.delete("a")) this.rooms.get(m.to)?.add("a");
  }`;

it("continues a suspended loop where it was, after a borrowing handler has removed an earlier member", async () => {
  const run = compileBothForms(serverFixture(MEMBERS, '{ main: { by: "k", into: 2, borrows: ["move"] } }'));
  await run("rewritten", async (running) => {
    // Some of these keys are on another partition than the target.
    for (const k of ["p", "q", "r", "s"]) {
      const visited = running.ask("Server.visit", { k });
      expect(await running.ask("Server.isOpen", { k })).toBe(true);
      await running.ask("Server.move", { k, to: "t" });
      await running.ask("Server.resume", { k });
      expect(await visited).toBe("abc");
    }
  });
});
