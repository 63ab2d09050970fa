import { forwardName, operandName, visibleNames } from "../../../../plugin/analysis/slicing/freshNames.ts";
import type { ModuleSource } from "../../../../plugin/model/protocol.ts";
import { handler, protocolOf, read, region, role, freshSpan } from "../../../support/model.ts";

it.each([
  ["votes", "votes"],
  ["__votes", "votes"],
  ["my_votes", "my_votes"],
  ["Votes", "votes"],
  ["_", "value"],
])("a value that was read from %s is called %s", (field, expected) => {
  expect(operandName({ reads: [read(field)] })).toBe(expected);
});

it.each([
  ["vote", "acceptedVote"],
  ["$_votes", "acceptedVotes"],
  ["my_votes", "acceptedMy_votes"],
  ["_", "accepted_"],
])("what `accepted` forwards for %s is called %s", (field, expected) => {
  expect(forwardName("accepted", [field])).toBe(expected);
});

it("takes no name that the handler, or its own module, has already", () => {
  const use = { binding: "variable", columns: undefined, type: "string", term: undefined } as const;
  const module = (file: string, name: string): ModuleSource => ({
    file,
    text: "",
    declarations: [{ name, kind: "constant", exported: false, span: freshSpan(), uses: [], imported: undefined }],
  });
  const inner = region("statement", [], { declares: ["declared"], uses: [{ ...use, name: "used" }], assigns: ["set"] });
  const plain = handler("go", {});
  if (plain.body === undefined) throw new Error("no body");
  const go = { ...plain, body: { ...plain.body, root: region("block", [], { children: [inner] }) } };
  const node = role([], [go]);
  const protocol = { ...protocolOf(node), modules: [module("other.ts", "far"), module(node.file, "near")] };
  expect([...visibleNames(protocol, node, go)].toSorted()).toEqual(["declared", "from", "m", "near", "set", "used"]);
});
