/** The entry file of the linearizability checker and its models. */
export { checkLinearizability } from "./check.ts";
export type { Operation } from "./history.ts";
export { impossible, type Model } from "./model.ts";
export { register, type RegisterInput, type RegisterOutput } from "./models/register.ts";
export { keyValueMap, type KeyValueInput, type KeyValueOutput } from "./models/keyValueMap.ts";
export { set } from "./models/set.ts";
export { queue } from "./models/queue.ts";
export { counter, type CounterInput, type CounterOutput } from "./models/counter.ts";
export { lock } from "./models/lock.ts";
export { appendOnlyList, logAtMostOnce } from "./models/list.ts";
export { explainLinearizability } from "./explain.ts";
export { historyOf, linearizable, type EventMeaning } from "./fromEvents.ts";
