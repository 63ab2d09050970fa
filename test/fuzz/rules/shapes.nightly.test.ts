import { removeScratchFolder } from "../../support/fixtures.ts";
import { examineProgram, expand } from "./examineShape.ts";
import { SHAPES } from "./shapes.ts";

afterAll(removeScratchFolder);

it.each(Object.entries(SHAPES))("the shape of %s starts from a program that its rule proves", async (name, shape) => {
  const examined = await examineProgram(
    name.replaceAll(" ", "-"),
    expand(shape, () => 0),
    300,
  );
  expect(examined).toMatchObject({ kind: "verified", rules: expect.arrayContaining([shape.rule]) as unknown });
});
