import { dispatch, tsx } from "./lib/commands.mjs";

dispatch("Usage: npm run generate -- <name>... [options]", {
  snapshots: {
    about: "the rendered diagnostics of the refused fixtures; takes rule folders, such as co-hashing",
    command: tsx("test/verdicts/writeSnapshots.ts"),
  },
  samples: { about: "the rewritten code and the picture of each sample", command: tsx("scripts/buildSamples.ts") },
  diagnostics: { about: "the generated blocks of docs/diagnostics", command: tsx("test/diagnostics/refresh.ts") },
  helpers: { about: "the compiled form of plugin/loader/helpers", command: tsx("scripts/writeHelpers.ts") },
  seeds: {
    about: "the seeds that expose forced plans; searches for new fixtures, and those that match --only <pattern>",
    command: tsx("test/verdicts/writeSeeds.ts"),
  },
  "trusted-base": { about: "the sizes in ARCHITECTURE.md", command: ["scripts/countTrustedBase.mjs"] },
  release: {
    about: "the package, the extension and the notes of a release; takes --tag <vX.Y.Z> and --out <folder>",
    command: tsx("scripts/release/pack.ts"),
  },
  vscode: {
    about: "the VS Code extension, followed by a smoke test of its language server",
    before: [["plugin/editor/vscode/package.mjs"]],
    command: tsx("test/package/extensionServer.ts"),
  },
});
