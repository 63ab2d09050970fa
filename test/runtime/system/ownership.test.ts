import { entriesOf } from "../../../runtime/state/walkReferences.ts";

it("lists the entries of a record without running its getters", () => {
  const ids = {
    last: 0,
    get next(): number {
      return (this.last += 1);
    },
  };
  expect([[...entriesOf(ids)], ids.last]).toEqual([[["last", 0]], 0]);
});
