import type { TimersPart } from "../../host/interfaces/timersPart.ts";
import { OneShotTimers } from "./oneShotTimers.ts";
import { ProcessClock } from "./processClock.ts";

export const timersPart: TimersPart = { NamedTimers: OneShotTimers, Clock: ProcessClock };
