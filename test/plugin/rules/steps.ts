/** Minimal steps, for tests that call a refusal directly. */
import type { Role } from "../../../plugin/model/protocol.ts";
import type { DecouplingStep, PartitioningStep } from "../../../plugin/rules/rule.ts";
import { protocolOf } from "../../support/model.ts";

/** Creates a step that moves nothing to a component named `office`. */
export function decouplingStep(role: Role): DecouplingStep {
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

/** Creates a step that partitions a whole role into two instances. */
export function partitioningStep(role: Role): PartitioningStep {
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
