import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import { sourceOf } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const serviceWith = (module: string): string =>
  sourceOf({ module, members: "@Ask() read(): number { return fee(); }" });
const FEES = `const numberIn = (name: string) => Number(process.env[name]);
  const FEE = numberIn("FEE"); const RATES = [1]; export const fee = () => FEE * RATES.length;`;

it("requires the export of a constant that may have read an earlier environment than its class", () => {
  const verdicts = proveAll({
    "fees.ts": FEES,
    "exported.ts": FEES.replace("const FEE", "export const FEE"),
    "own.ts": serviceWith(FEES),
    "erasing.ts": serviceWith(`${FEES} delete process.env["FEE"];`),
    "importing.ts": serviceWith('import { fee } from "./fees.ts";'),
    "comparing.ts": serviceWith('import { fee } from "./exported.ts";'),
  });
  expect(Object.fromEntries([...verdicts].map(([file, verdict]) => [file, summarise(verdict)]))).toEqual({
    "own.ts": "(any)",
    "erasing.ts": "RVN108",
    "importing.ts": "RVN108",
    "comparing.ts": "(any)",
  });
  const refused = verdicts.get("importing.ts");
  const edits = refused?.kind === "refused" ? refused.diagnostics[0]?.fixes[0]?.edits : [];
  expect(applyEdits(FEES, edits ?? [])).toContain("export const FEE");
});
