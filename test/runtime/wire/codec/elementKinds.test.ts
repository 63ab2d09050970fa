/** V8 stores an array of doubles unboxed, until some code gives it a more general kind. No copy may do that. */
import { setFlagsFromString } from "node:v8";
import { Packing } from "../../../../runtime/system/packing.ts";
import { StateCopies } from "../../../../runtime/threads/stateCopies.ts";
import { MessageCodec } from "../../../../runtime/wire/codec/messageCodec.ts";
import { copyPayload } from "../../../../runtime/wire/codec/copyPayload.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { UNRESTRICTED } from "../../../../runtime/wire/codec/payloadRules.ts";

let kindOf: (array: unknown) => string;

// V8 may discard the function's bytecode and parse it again, so the flag stays on for as long as it is used.
beforeAll(() => {
  setFlagsFromString("--allow-natives-syntax");
  // oxlint-disable-next-line typescript/no-implied-eval -- TypeScript cannot parse these calls
  kindOf = new Function(
    "array",
    'return (%HasHoleyElements(array) ? "holey " : "") + (%HasDoubleElements(array) ? "doubles" : %HasSmiElements(array) ? "integers" : "objects");',
  ) as typeof kindOf;
});
afterAll(() => setFlagsFromString("--no-allow-natives-syntax"));

interface Row {
  readonly doubles: number[];
  readonly integers: number[];
  readonly names: string[];
}

const ROW = JSON.stringify({
  doubles: Array.from({ length: 64 }, (_, index) => index / 4),
  integers: Array.from({ length: 64 }, (_, index) => index),
  names: ["a"],
});
const createRows = (): Row[] => [JSON.parse(ROW) as Row, JSON.parse(ROW) as Row];
const kindsIn = (rows: unknown): string[] =>
  (rows as Row[]).flatMap((row) => [kindOf(row.doubles), kindOf(row.integers)]);

const [packing, codec] = [new Packing([]), new MessageCodec([])];
const copies = new StateCopies({ results: [["read", [[null, [["doubles", true]]]]]] });

it.each<[string, (rows: Row[]) => unknown]>([
  ["the general routine", copyPayload],
  ["generated code", (rows) => codec.read(packing.writeTree(codec, rows, UNRESTRICTED, false) as never)],
  ["the test for a tree", (rows) => packing.unwrap(packing.wrap(rows))],
  ["a packed value", (rows) => packing.unpack(packing.pack(rows))],
  ["the protection of state", (rows) => copies.guard("read", () => Promise.resolve(rows))()],
])("keeps the kinds of arrays, and gives them to their copies: %s", async (_, copy) => {
  const found = new Set<string>();
  // The same process may have frozen what it has decoded, or stored objects in it.
  for (let round = 0; round < 20; round++) {
    decodePayload(encodePayload(createRows()));
    for (const row of copyPayload(createRows()) as Row[]) (row.doubles as unknown[]).push({});
  }
  // Only optimized code converts the arrays that it reads.
  for (let round = 0; round < 3000; round++) {
    const rows = createRows();
    found.add([kindsIn(await copy(rows)), kindsIn(rows)].join());
  }
  expect([...found]).toEqual([Array.from({ length: 4 }, () => "doubles,integers").join()]);
});
