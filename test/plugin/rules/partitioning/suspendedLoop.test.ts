/** An escalation would undo a removal by inserting the entry again, which a suspended loop could notice. */
import { compileBothForms } from "../../../support/bothForms.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const members = (before: string, inside: string): string => `private readonly rooms = new Map<string, Set<string>>();
  private readonly drafts = new Map<string, Set<string>>();
  private readonly gates = new Map<string, (value: number) => void>();
  @Ask() async visit(m: { k: string }): Promise<string> {
    const tags = new Set(["a", "b", "c"]);
    ${before}
    let seen = "";
    for (const tag of tags) {
      if (seen === "") { ${inside} }
      seen += tag;
      if (seen === "ab") await new Promise<number>((resolve) => this.gates.set(m.k, resolve));
    }
    return seen;
  }
  @Ask() isOpen(m: { k: string }): boolean {
    const draft = this.drafts.get(m.k);
    this.drafts.delete(m.k);
    if (draft) this.rooms.set(m.k, draft);
    return this.rooms.has(m.k);
  }
  @Ask() resume(m: { k: string }): void { this.gates.get(m.k)?.(0); }
  @Ask() move(m: { k: string; to: string }): void {
    if (this.rooms.get(m.k)?.delete("a")) this.rooms.get(m.to)?.add("a");
  }`;

it.each([
  ["before the loop", members("this.rooms.set(m.k, tags);", "")],
  ["inside the loop", members("", "this.rooms.set(m.k, tags);")],
  ["in another field first", members("", "this.drafts.set(m.k, tags);")],
])("continues a suspended loop after a borrowing handler has removed a member of a Set stored %s", async (_, code) => {
  const run = compileBothForms(serverFixture(code, '{ main: { by: "k", into: 2, borrows: ["move"] } }'));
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
