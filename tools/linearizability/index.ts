/**
 * The entry point `riven/linearizability`: a linearizability checker with models, history readers and renderers.
 *
 * @module riven/linearizability
 */
export {
  checkLinearizability,
  type Budget,
  type CheckResult,
  type CheckOptions,
  type CheckProgress,
  type CheckStatistics,
  type Linearization,
  type Violation,
} from "./check.ts";
export type { Operation } from "./history.ts";
export { impossible, type Model, type Step } from "./model.ts";
export type { Witness } from "./witness.ts";
export { register, type RegisterInput, type RegisterOutput } from "./models/register.ts";
export { keyValueMap, type KeyValueInput, type KeyValueOutput } from "./models/keyValueMap.ts";
export { set, type SetInput, type SetOutput } from "./models/set.ts";
export { queue, type QueueInput, type QueueOutput } from "./models/queue.ts";
export { counter, type CounterInput, type CounterOutput } from "./models/counter.ts";
export { lock, type LockInput, type LockOutput } from "./models/lock.ts";
export { appendOnlyList, logAtMostOnce, type ListInput, type ListOutput } from "./models/list.ts";
export { describer, explain, explainViolation } from "./explain.ts";
export { historyOf, linearizable, type EventMeaning } from "./fromEvents.ts";
export { renderHistory } from "./render/text.ts";
