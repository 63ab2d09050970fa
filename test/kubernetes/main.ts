/** `npm run test:kubernetes`: runs the generated files on the cluster that KUBECONFIG names. */
import { testChanges } from "./changes.ts";
import { runScenario, values } from "./harness.ts";
import { testPaxos } from "./paxos.ts";

const USAGE = `Usage: npm run test:kubernetes -- --load <command> [--base <image>] [--only changes|paxos]

  --load   a command that gives the cluster an image archive, whose path is appended, such as "kind load image-archive"
  --base   the image to build on, which must have node and sh (default: that of the Containerfile)
  --only   changes: one client through upgrades, resharding and a restore; paxos: lost pods and a rolling upgrade

It needs kubectl and buildah, and for paxos also prometheus and promtool.`;

const scenarios = Object.entries({ changes: testChanges, paxos: testPaxos }).filter(
  ([name]) => name === (values.only ?? name),
);
if (values.load === undefined || scenarios.length === 0) {
  console.log(USAGE);
  process.exit(values.help === true ? 0 : 2);
}
for (const [, scenario] of scenarios) await runScenario(scenario);
