import { removeScratchFolder } from "../../../support/fixtures.ts";
import { expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

it("does not give the component `d` the name of a declaration file", () =>
  expectVerified("@Ask() one(): number { return 1; } @Ask() two(): number { return 2; }", '{ d: { moves: ["two"] } }'));
