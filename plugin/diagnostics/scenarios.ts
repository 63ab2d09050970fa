/**
 * What came of running the wrong examples all the same, by code. `npm run docs:diagnostics` writes the files that are put
 * together here, one for each file of codes.
 */
import { scenarios as halves } from "./scenarios/decoupling/halves.ts";
import { scenarios as orderAndCrashes } from "./scenarios/decoupling/orderAndCrashes.ts";
import { scenarios as orderOfArrival } from "./scenarios/decoupling/orderOfArrival.ts";
import { scenarios as sends } from "./scenarios/decoupling/sends.ts";
import { scenarios as sharedState } from "./scenarios/decoupling/sharedState.ts";
import { scenarios as columns } from "./scenarios/partitioning/columns.ts";
import { scenarios as copies } from "./scenarios/partitioning/copies.ts";
import { scenarios as keyFunctions } from "./scenarios/partitioning/functions.ts";
import { scenarios as orderAndTime } from "./scenarios/partitioning/orderAndTime.ts";
import { scenarios as partitionedState } from "./scenarios/partitioning/state.ts";
import type { Scenario } from "./scenario.ts";

export const scenarios: { readonly [code: string]: Scenario } = {
  ...sharedState,
  ...sends,
  ...orderAndCrashes,
  ...halves,
  ...orderOfArrival,
  ...partitionedState,
  ...columns,
  ...keyFunctions,
  ...orderAndTime,
  ...copies,
};
