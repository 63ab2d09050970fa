/** `npm run lint [-- check...]`: runs the static checks without the tests. */
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { runStaticChecks, STATIC_CHECKS } from "./lib/staticChecks.mjs";

const names = process.argv.slice(2);
if (names.every((name) => Object.hasOwn(STATIC_CHECKS, name))) {
  // The demo imports from dist, and every import must resolve.
  if (!ensureBuilt()) process.exit(1);
  const { failed } = await runStaticChecks(names.length > 0 ? names : undefined);
  process.exitCode = failed === 0 ? 0 : 1;
} else {
  console.log(`Usage: npm run lint -- [check...]\n\nChecks: ${Object.keys(STATIC_CHECKS).join(", ")}`);
  process.exitCode = names.includes("--help") ? 0 : 2;
}
