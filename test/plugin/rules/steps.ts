/** Steps that ask for nothing, for tests of what is said about them. */
import type { Role } from "../../../plugin/model/protocol.ts";
import type { DecouplingStep, PartitioningStep } from "../../../plugin/rules/rule.ts";
import { protocolOf } from "../../support/model.ts";

/** Code of a role goes to `office`. */
export function decoupling(role: Role): DecouplingStep {
  return {
    protocol: protocolOf(role),
    role,
    component: "office",
    handlers: [],
    left: [],
    fragments: [],
    returned: [],
    owned: [],
    hold: undefined,
    others: [],
  };
}

/** All of a role is spread over two instances. */
export function spreading(role: Role): PartitioningStep {
  return {
    protocol: protocolOf(role),
    role,
    original: role,
    component: "main",
    handlers: role.handlers.map(({ name }) => name),
    forwards: [],
    fragments: [],
    by: undefined,
    partitions: 2,
    request: undefined,
  };
}
