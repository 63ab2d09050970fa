/**
 * `npm run bench -- volatile` times scans of volatile entries in a service and in its plain class.
 * All threads share one core, because two cores can differ in speed for seconds.
 * Writes bench/results/volatile.json.
 */
import { writeFileSync } from "node:fs";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { chooseCores } from "../../tools/performance/measure/cores.ts";
import { Application } from "../threads/application.ts";
import type { Measurement } from "./application/measure.ts";

const application = new Application("bench/volatile/application");
application.compile();
const output = application.runOn(chooseCores().subject, "dist/bench/volatile/application/measure.js");
const { entries, scans } = JSON.parse(output) as Measurement;
console.table(scans);
const result = { ...describeMachine("npm run bench -- volatile"), entries, scans };
writeFileSync("bench/results/volatile.json", `${JSON.stringify(result, undefined, 2)}\n`);
