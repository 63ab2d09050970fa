/** With the rule switched off, a check that throws moves downstream. Generated clients alone must expose that. */
import { buildBudget } from "../../../tools/build/verificationJob.ts";
import { checkFixture, readFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";

jest.mock("../../../plugin/core/interpreter/pureExceptions.ts", () => ({ noteExceptions: () => undefined }));

afterAll(removeScratchFolder);

const { files } = readFixture("voucher-opened-before-the-forward");
const [IN_HANDLER, IN_FUNCTION] = ["this.archive.keep(", "const decipher ="];

const HELPER = `export function isWellFormed(text: string): boolean {
  const [version, issuer, body] = text.split(":");
  return text.startsWith("v2") && issuer !== undefined && body !== undefined && version !== "" && text.length > 40;
}`;

it.each([
  ["no test", IN_HANDLER, ""],
  ["a named length", IN_HANDLER, "const DIGITS = 32; if (m.tag.length !== DIGITS) return 0;"],
  [
    "several tests of two columns",
    IN_HANDLER,
    'if (!m.voucher.startsWith("v1.") || m.voucher.length !== 48 || !/^[0-9a-f]{32}$/.test(m.tag)) return 0;',
  ],
  ["a test of a parameter", IN_FUNCTION, 'if (sealed.split(".").length !== 3 || !sealed.endsWith("==")) return "";'],
  ["a test in another module", IN_HANDLER, "if (!isWellFormed(m.voucher)) return 0;"],
])("a build's verification finds the exception behind %s", async (_, place, test) => {
  const protocol = `import { isWellFormed } from "./format.ts";\n${files["protocol.ts"] ?? ""}`;
  const edited = { ...files, "format.ts": HELPER, "protocol.ts": protocol.replace(place, () => `${test} ${place}`) };
  const checked = checkFixture({ files: edited });
  const budget = buildBudget(checked.protocol);
  const { counterexample } = await verifyGenerated({ name: "vouchers", files: edited }, checked, budget);
  expect(counterexample?.problem.kind).toMatch(/crash|mismatch/);
});
