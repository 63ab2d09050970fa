import { mergePayloads } from "../../../../../runtime/parts/coordination/barriers/mergePayloads.ts";
import { Packing } from "../../../../../runtime/system/packing.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../../runtime/wire/codec/payloadEncoder.ts";

it("keeps the aliases within one partition's fragment of a reply", () => {
  const packing = new Packing([]);
  const owner = { name: "ada" };
  const fragments = [{ value: [{ people: [] }] }, { packed: packing.pack([{ owner, people: [owner] }]) }];
  const encoded = fragments.map((fragment) => encodePayload(fragment));
  const { packed } = decodePayload(mergePayloads(encoded, [{ path: ["value"] }], true, packing)) as {
    packed: Uint8Array;
  };
  const groups = packing.unpack(packed) as { owner?: object; people: object[] }[];
  expect(groups.map((group) => group.people.indexOf(group.owner ?? {}))).toEqual([-1, 0]);
});
