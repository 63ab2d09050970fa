/** No name breaks the generated code or the verifier. */
import { build, hostileRoles, protocolWith } from "./hostileNames.ts";

it("builds and verifies with awkward names in every place", async () => {
  expect(await build(protocolWith(hostileRoles()))).toEqual([expect.stringMatching(/^(partly )?verified$/)]);
});
