/** `npm run test:nightly -- node-versions`: runs `npm test` on each supported version of Node besides the running one. */
import { spawnSync } from "node:child_process";
import { delimiter, dirname } from "node:path";
import { NODE_VERSIONS, nodeOf } from "./nodeOf.ts";

for (const version of NODE_VERSIONS) {
  const node = nodeOf(version);
  if (node === process.execPath) continue;
  console.log(`Node ${version}`);
  const env = { ...process.env, PATH: [dirname(node), process.env["PATH"]].join(delimiter) };
  const { status } = spawnSync(node, ["scripts/test.mjs", "standard", ...process.argv.slice(2)], {
    env,
    stdio: "inherit",
  });
  if (status !== 0) process.exitCode = 1;
}
