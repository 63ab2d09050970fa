import { dispatch, JEST, TSC, tsx } from "./lib/commands.mjs";

const campaigns = {
  broad: {
    about: "all Jest tests, including the slow ones, with more seeds and inputs; takes file patterns",
    command: [JEST],
    env: { RIVEN_TIER: "long" },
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
  grammar: {
    about: "random role classes, to test the compiler's core against V8",
    command: ["--import", "./test/support/loader/register.mjs", "test/fuzz/grammar/fuzzGrammar.ts"],
    env: { RIVEN_KEEP_NAMES: "0" },
  },
  crashes: {
    about: "the samples as real processes, killed at random",
    command: tsx("test/samples/crashes/explore.ts"),
  },
  integrations: {
    about: "every fixture through the command line, editors, bundlers and Jest",
    command: tsx("test/integrations/compare.ts"),
  },
  mutation: {
    about: "mutation testing of the rules and analyses; updates test/mutation/survivors.json",
    before: [
      ["scripts/install.mjs", "test/mutation/stryker"],
      [TSC, "-p", "test/mutation/stryker"],
    ],
    command: tsx("test/mutation/mutate.ts"),
  },
};

dispatch(
  `Usage: npm run test:long -- [campaign...] [options]

Without arguments, runs every campaign, which takes hours. Options go to the named campaigns.`,
  campaigns,
  Object.keys(campaigns),
);
