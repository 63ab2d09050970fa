/** Tests the notary's answers to genuine and forged deeds. samples.test.ts checks its rewrite. */
import { Notary, deedText, receiptText, type Deed } from "../../../samples/notary/protocol.ts";
import rewritten from "../../../samples/notary/rewritten/index.ts";
import { publicKeyOf, sign, verify } from "../../../samples/notary/signatures.ts";
import { asWritten, run } from "../../support/tinyNetwork.ts";

const SECRET = "notary";
const WITNESSES = ["ann", "bob", "cy"];

function deed(parcel: string, signers = WITNESSES): Deed {
  return { parcel, text: "sold", signatures: signers.map((signer) => sign(signer, deedText(parcel, "sold"))) };
}

interface Answer {
  /** Undefined for a rejection. */
  readonly number?: number;
  /** JSON prints bytes as a record. */
  readonly signature?: { readonly [index: string]: number };
}

describe.each([
  ["as written", asWritten([Notary])],
  ["rewritten", rewritten],
])("the notary, %s", (_, system) => {
  function submit(...deeds: readonly Deed[]): readonly Answer[] {
    const members = { Client: ["alice"], Notary: ["notary"] };
    const configuration = { Notary: [SECRET, WITNESSES.map(publicKeyOf)] };
    const inputs = deeds.map((one, i) => ({
      to: { role: "Notary", id: "notary" },
      handler: "record",
      payload: { ...one, id: String(i) },
      from: { role: "Client", id: "alice" },
    }));
    const lines = run({ ...system, members, configuration }, inputs);
    return lines.map((line) => JSON.parse(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)) as Answer);
  }

  it("numbers the deeds of each parcel from 1", () => {
    expect(submit(deed("a"), deed("b"), deed("a")).map(({ number }) => number)).toEqual([1, 1, 2]);
  });

  it("signs a receipt for the deed and its number", () => {
    const signature = Uint8Array.from(Object.values(submit(deed("a"))[0]?.signature ?? {}));
    const isValidFor = (number: number): boolean =>
      verify(publicKeyOf(SECRET), receiptText("a", "sold", number), signature);
    expect([isValidFor(1), isValidFor(2)]).toEqual([true, false]);
  });

  it.each([
    ["a missing signature", deed("a", ["ann", "bob"])],
    ["a stranger's signature", deed("a", ["ann", "bob", "eve"])],
    ["one witness's signature three times", deed("a", ["ann", "ann", "ann"])],
    ["an empty signature", { ...deed("a"), signatures: WITNESSES.map(() => new Uint8Array()) }],
    ["an altered text", { ...deed("a"), text: "given away" }],
    ["the signatures of another parcel", { ...deed("b"), parcel: "a" }],
  ])("rejects a deed with %s, and spends no number on it", (_, forged) => {
    expect(submit(forged, deed("a")).map(({ number }) => number)).toEqual([undefined, 1]);
  });
});
