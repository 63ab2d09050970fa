/** `npm run bench -- payloads` sends large values to a worker and back, through a service and by structured clone. */
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import { median } from "../../../tools/performance/measure/statistics.ts";
import { Application } from "../application.ts";
import type { PayloadCost } from "./application/measure.ts";

const FOLDER = "bench/threads/payloads/application";

const application = new Application(FOLDER);
application.compile();
const costs = JSON.parse(application.runOn(undefined, `dist/${FOLDER}/measure.js`)) as readonly PayloadCost[];
const rows = costs.map(({ kind, bytes, rounds }) => [
  kind,
  `${String(bytes / 1000)} KB`,
  median(rounds.map(({ clone }) => clone)).toFixed(0),
  median(rounds.map(({ riven }) => riven)).toFixed(0),
  median(rounds.map(({ clone, riven }) => riven / clone)).toFixed(2),
]);
console.log(renderTable([["", "", "structured clone, µs", "Riven, µs", "ratio"], ...rows]));
