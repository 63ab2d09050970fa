/** A variable cannot be missing if every path to its use has tested or assigned it. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

/** The write to `handled` stays behind, so the plan needs the proof that the moved code cannot throw. */
function server(code: string): readonly [string, string] {
  const members = `private readonly sessions = new Map<string, { seq: number }>();
    private handled = 0;
    @On() put(m: { seq: number; isNew: boolean; note?: string; other?: string }, from: Ref<Client>): void {
      let session = this.sessions.get(from.id);
      ${code}
      if (m.seq === session!.seq) this.clients.at(from.id).got({ text: "done" });
      this.sessions.set(from.id, { seq: m.seq });
      this.handled = m.seq;
    }
    @On() last(_m: { id: string }, from: Ref<Client>): void { from.got({ text: String(this.handled) }); }`;
  return [members, '{ executor: { moves: ["sessions"] } }'];
}

it("accepts and verifies a variable that a compound test has narrowed", () =>
  expectVerified(...server("if (!session || m.seq > session.seq) session = { seq: m.seq };")));

it.each([
  "if (session === undefined || m.isNew) session = { seq: 0 };",
  "if (m.isNew || session == null) session = { seq: 0 };",
  "if (!(session && session.seq > m.seq)) session = { seq: 0 };",
  "if (!session || m.seq > session.seq) { if (m.isNew) session = { seq: 0 }; else session = { seq: 1 }; }",
  "if (m.isNew) session = this.sessions.get(from.id); if (!session || m.seq > 1) session = { seq: 0 };",
  "session ??= { seq: 0 }; let note = m.note; if (note === undefined || m.isNew) note = ''; session = { seq: session.seq + note.length };",
  "let note = m.note ?? m.other; if (!note || m.isNew) note = ''; session = { seq: (session?.seq ?? 0) + note.length };",
  "session = (() => { let s = session; if (!s) { if (m.isNew) return { seq: 0 }; s = { seq: 1 }; } return s; })();",
])("accepts %s", (code) => {
  expect(codesOf(...server(code))).toEqual([]);
});

it.each([
  "if (!session && m.isNew) session = { seq: 0 };",
  "if (session || m.isNew) session = { seq: session?.seq ?? 0 };",
  "if (!session || m.seq > session.seq) { if (m.isNew) session = { seq: 0 }; }",
  "if (!session || m.isNew) session = this.sessions.get(m.note ?? '');",
  "session = (() => { let s = session; if (!s) { if (m.isNew) return { seq: 0 }; if (m.seq) s = { seq: 1 }; } return s; })();",
  // TypeScript takes the variable to be defined after each of these.
  "if (!session || m.isNew) session = { seq: 0 }; const forget = () => { session = undefined; }; if (m.seq > 1) forget();",
  "if (!session || m.isNew) session = this.sessions.get('other')!;",
  "if (!session || m.isNew) session = [{ seq: 0 }][m.seq] as { seq: number };",
  "let note = m.note; if (note === null || m.isNew) note = ''; session = { seq: (session?.seq ?? 0) + note!.length };",
])("refuses %s", (code) => {
  expect(codesOf(...server(code))).toEqual(["RVN206"]);
});
