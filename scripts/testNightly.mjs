/** `npm run test:nightly` runs the searches and matrices that are too slow for each push. */
import { dispatch, root, tsx } from "./lib/commands.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

/** Each night compares another part of the corpus, so that all fixtures have their turn. */
const INTEGRATION_PARTS = 30;
const day = Math.floor(Date.now() / 86_400_000);
const tonight = `${String((day % INTEGRATION_PARTS) + 1)}/${String(INTEGRATION_PARTS)}`;

const parts = {
  tests: {
    about: "the files *.nightly.test.ts, and all other tests with more seeds and cases; takes paths",
    command: ["scripts/test.mjs", "nightly"],
  },
  integrations: {
    about: "fixtures through the command line, editors, bundlers and Jest",
    command: tsx("test/integrations/compare.ts", "--part", tonight),
  },
  vscode: {
    about: "the packaged extension in VS Code; needs micromamba and Chromium",
    command: tsx("test/integrations/vscode/driveEditor.ts"),
  },
  fuzz: { about: "random protocols, compiled and verified", command: tsx("test/fuzz/fuzz.ts") },
  "fuzz-order": {
    about: "random components, to test the order-sensitivity analysis",
    command: tsx("test/fuzz/order/fuzzOrder.ts"),
  },
  "fuzz-rules": {
    about: "variants of the code that each extension of a rule accepts",
    command: tsx("test/fuzz/rules/fuzzRules.ts"),
  },
  "fuzz-restarts": {
    about: "objects that the log may not restore exactly, to test what the compiler predicts of a restart",
    command: tsx("test/fuzz/restarts/fuzzRestarts.ts"),
  },
  "fuzz-aliases": {
    about: "state that locals and promises hold, to test the host, its rollbacks and its log against V8",
    command: tsx("test/fuzz/aliases/fuzzAliases.ts"),
  },
  "fuzz-keys": {
    about: "random computed keys, to test the generated routing table against V8",
    command: tsx("test/fuzz/keys/fuzzKeys.ts"),
  },
  "fuzz-loading": {
    about: "random modules and constructors, to test initialisation against V8",
    command: tsx("test/fuzz/loading/fuzzLoading.ts"),
  },
  "fuzz-plans": { about: "random legal plans for existing protocols", command: tsx("test/fuzz/legalPlans.ts") },
  causes: {
    about: "blockers planted in accepted protocols, to test that the first error shows their line",
    command: tsx("test/fuzz/causes/plantCauses.ts"),
  },
  grammar: {
    about: "random role classes, to test the compiler's core against V8",
    command: ["--import", "./test/support/loader/register.mjs", "test/fuzz/grammar/fuzzGrammar.ts", "--count", "1000"],
    env: { RIVEN_KEEP_NAMES: "0" },
  },
  crashes: {
    about: "the samples as real processes, killed at random",
    command: ["--import", "./test/support/loader/register.mjs", "test/samples/crashes/explore.ts"],
  },
  faults: {
    about: "clusters in network namespaces, under crashes, pauses, cuts and skewed clocks; needs root",
    command: tsx("test/faults/main.ts"),
  },
};

if (!ensureInstalled(root)) process.exit(1);
dispatch(
  `Usage: npm run test:nightly -- [part...] [options]

Without arguments, runs every part. Options go to the named parts, as in: npm run test:nightly -- fuzz --help`,
  parts,
  Object.keys(parts),
);
