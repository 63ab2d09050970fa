/** The Stryker plugins. `mutate.ts` bundles them, because Stryker's processes cannot load TypeScript. */
import { declareClassPlugin, PluginKind } from "@stryker-mutator/api/plugin";
import { IgnoreWords } from "./ignoreWords.ts";
import { KeepResults } from "./keepResults.ts";
import { InProcessRunner } from "./runner.ts";
import { TypeChecker } from "./typeChecker.ts";

export const strykerPlugins = [
  declareClassPlugin(PluginKind.Ignore, "words", IgnoreWords),
  declareClassPlugin(PluginKind.Checker, "types", TypeChecker),
  declareClassPlugin(PluginKind.TestRunner, "inProcess", InProcessRunner),
  declareClassPlugin(PluginKind.Reporter, "results", KeepResults),
];
