/**
 * `riven/testing`: tests one role, verifies a rewrite, and checks histories for linearizability.
 *
 * @module riven/testing
 */
export { testRole, type SentMessage, type TestedRole } from "./testRole.ts";
export {
  explainCounterexample,
  generateWorkload,
  replay,
  shrinkViolation,
  verifySystem,
  type Counterexample,
  type ReplayOptions,
  type Verification,
  type VerifyOptions,
  type Violation,
} from "../verify/index.ts";
export {
  checkLinearizability,
  explainLinearizability,
  historyOf,
  impossible,
  linearizable,
  type EventMeaning,
  type Model,
  type Operation,
} from "./linearizability/index.ts";
// The built-in models.
export {
  appendOnlyList,
  counter,
  keyValueMap,
  lock,
  logAtMostOnce,
  queue,
  register,
  set,
  type KeyValueInput,
  type KeyValueOutput,
} from "./linearizability/index.ts";
