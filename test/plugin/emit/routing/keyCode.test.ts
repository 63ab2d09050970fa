import { keyCodeOf } from "../../../../plugin/emit/routing/keyCode.ts";

it("ties the state to every key only if the owners of a field are unknown", () => {
  // Keys that are plain columns need no sources.
  const keyCode = keyCodeOf(undefined as never, undefined as never);
  const digestOf = (unknownOwners: readonly string[], ...columns: readonly string[]): string | undefined => {
    const keys = Object.fromEntries(columns.map((name) => [name, [{ kind: "column", path: [name] }] as const]));
    return keyCode({ partitions: 2, keys, positions: { counts: [0] }, unknownOwners }).ofState;
  };
  expect(digestOf([], "key", "name")).toBe(digestOf([], "key"));
  expect(digestOf(["counts"], "key", "name")).not.toBe(digestOf(["counts"], "key"));
});
