import * as nest from "@nestjs/common";
import { NEST_ROWS } from "../../../../plugin/core/library/nestRows.ts";

const CONSTRUCTORS = NEST_ROWS.flatMap(([name]) => (name.startsWith("new ") ? name.split("#").slice(1) : []));
const PRIMITIVES = [undefined, null, "", "text", 0, 404, true, 1n];

it.each(CONSTRUCTORS)("%s of primitives has a name and a message that depend only on them", (name) => {
  const create = (args: readonly unknown[]): Error =>
    Reflect.construct(Reflect.get(nest, name) as ErrorConstructor, args) as Error;
  for (const args of PRIMITIVES.flatMap((first) => PRIMITIVES.map((second) => [first, second]))) {
    const error = create(args);
    expect([error.name, typeof error.message, error.message]).toEqual([name, "string", create(args).message]);
  }
});
