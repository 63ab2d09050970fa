/** The simulator places no fences, but a partition stops when the claim of a level fails. */
import { checkFixture, readFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";

const fixture = readFixture("acceptor-raises-its-ballot");
const checked = checkFixture(fixture);

afterAll(removeScratchFolder);

it.each([
  ["a level that is too low", "routing.ts", "=> m.ballot,", "=> -Math.abs(m.ballot),", "its level rules that out"],
  ["a field that falls", "acceptor.main.ts", "m.ballot <= this.promised", "m.ballot === this.promised", "has fallen"],
])("lets the verifier catch %s", async (title, file, from, to, problem) => {
  const files = checked.files.map((emitted) =>
    emitted.path.endsWith(file) ? { ...emitted, text: emitted.text.replace(from, to) } : emitted,
  );
  // The original changes too, so that the wrong level is the only fault.
  const sources = { ...fixture.files, "protocol.ts": (fixture.files["protocol.ts"] ?? "").replace(from, to) };
  const forged = { name: title.replaceAll(" ", "-"), files: sources };
  const { counterexample } = await verifyGenerated(forged, { ...checked, files }, 5000);
  expect(JSON.stringify(counterexample?.problem)).toContain(problem);
});
