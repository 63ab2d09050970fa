/** Checks the blockers of the boundary cases in test/fuzz/order. */
import { inferOrderSensitivity } from "../../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts";
import { BOUNDARY_CASES } from "../../../fuzz/order/boundaryCases.ts";
import { handlerName, printRoles, roleName } from "../../../fuzz/order/components.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { linesOf } from "./support/component.ts";

const { protocol } = readSource(printRoles(BOUNDARY_CASES));

test.each(BOUNDARY_CASES.map((known, i) => [known.bodies.join(" | "), known, i] as const))("%s", (_, known, i) => {
  const role = roleOf(protocol, roleName(i));
  const forwarded = known.forwarded.flatMap((is, h) => (is ? [handlerName(h)] : []));
  const sensitivity = inferOrderSensitivity(role, { forwarded });
  const waiting = Object.keys(sensitivity.parks).map((name) => `${name} waits`);
  expect([...linesOf({ protocol, role }, sensitivity), ...waiting]).toEqual(known.expected);
});
