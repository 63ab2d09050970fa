/** Compares the priced cost of each busy component with its measured capacity, and that of each hot handler with its profile. */
import { total } from "../../tools/collections.ts";
import type { Calibration, HandlerProfile } from "../../tools/performance/measure/measurements.ts";
import { priceExisting } from "../../tools/performance/optimizer/optimize.ts";
import { cost } from "../../tools/performance/optimizer/price.ts";
import { HOT } from "../../tools/performance/optimizer/profile.ts";
import type { Subject } from "./fit.ts";
import type { Observation } from "./observe.ts";

/** The price of a component below this share of its system's bottleneck decides nothing. */
const BUSY = 0.3;

export function subjectOf({ roles, conditions, systems: observed, microseconds: measuredUnit }: Observation): Subject {
  const hot = roles
    .flatMap(({ profile }) => Object.values(profile.handlers))
    .filter(({ activations }) => activations > HOT);
  return (prices) => {
    const calibration = { ...conditions.calibration, prices };
    const repriced = roles.map((role) => ({ ...role, calibration }));
    const systems = observed.map(({ compiled, inFlight, costs }) => ({
      ...priceExisting(repriced, compiled, { ...conditions, calibration, inFlight }),
      costs,
      slowest: Math.max(...costs.values()),
    }));
    const unit = systems[0]?.peak ?? NaN;
    return {
      speedups: systems.slice(1).map(({ peak, slowest }) => Math.log((unit / peak) * slowest)),
      components: systems.flatMap(({ processes, costs, slowest }) =>
        processes.flatMap(({ load, name, microseconds }) => {
          const measured = costs.get(`${load.role}.${name}`) ?? 0;
          const isComparable = measured >= BUSY * slowest && microseconds > 0;
          return isComparable ? [Math.log(microseconds / unit / measured)] : [];
        }),
      ),
      originals: [Math.log(unit / measuredUnit)],
      handlers: hot.map((handler) => Math.log(priceHandler(handler, calibration) / handler.microseconds)),
    };
  };
}

function priceHandler(handler: HandlerProfile, calibration: Calibration): number {
  const { activations, senders, sends, bytes, operations, timers, records } = handler;
  const sent = Object.values(sends);
  const amounts = {
    message: (Object.keys(senders).length > 0 ? activations : 0) + total(sent, (traffic) => traffic.messages),
    hundredBytes: (bytes + total(sent, (traffic) => traffic.bytes)) / 100,
    stateOperation: total(Object.values(operations), (count) => count),
    timer: timers,
    record: records,
  };
  return cost(amounts, calibration);
}
