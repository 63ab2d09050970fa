/** The import rules. ARCHITECTURE.md explains them; `npm run lint` enforces them, for types as well as values. */

/** The files behind the package's `exports`, which are all that a sample may import. */
const publicEntries = [
  "decorators/index.ts",
  "plugin/index.ts",
  "runtime/entry/index.ts",
  "runtime/entry/ahead.ts",
  "tools/testing/index.ts",
];

/** The files through which one product imports another. */
const entries = {
  plugin: [
    "plugin/index.ts",
    "plugin/internal.ts",
    "plugin/diagnostics/index.ts",
    "plugin/model/index.ts",
    "plugin/editor/index.ts",
    // `riven lsp` loads this file alone, because the server keeps the compiler in another thread.
    "plugin/editor/lsp/serveStandardStreams.ts",
  ],
  runtime: [
    "runtime/index.ts",
    "runtime/threads/index.ts",
    "runtime/ahead/index.ts",
    "runtime/tcp/index.ts",
    "runtime/recording/index.ts",
    // The test and the benchmark of a plain service start it as an application does.
    "runtime/entry/index.ts",
    // A worker loads only the code for its kind of program.
    "runtime/threads/plain/runPlain.ts",
    "runtime/threads/runWorker.ts",
    "runtime/threads/workerParts.ts",
    // `riven build` names handlers in its report, and needs nothing else of the runtime.
    "runtime/wire/reservedHandlers.ts",
  ],
};

/** The subfolders of a folder, lowest layer first. A layer may import only the layers before it. */
const layers = {
  plugin: [
    "loader",
    "link",
    "model",
    "core",
    "analysis",
    "diagnostics",
    "frontend",
    "rules",
    "emit",
    "planner",
    "fixes",
    "describe",
    "bundle",
    "editor",
    "transformer",
  ],
  "plugin/frontend": [
    "syntax",
    "config",
    "types",
    "desugar",
    "regions",
    "incremental",
    "project",
    "disabling",
    "ahead",
    "read",
    "validate",
    "inPlace",
    "settings",
    "awaited",
    "propose",
    "schema",
    "plain",
  ],
  "plugin/core": ["ir", "library", "domain", "memory", "operations", "interpreter", "initialisation", "incremental"],
  "plugin/analysis": [
    "footprints",
    "reordering",
    "dependencies",
    "monotonicity",
    "replication",
    "slicing",
    "keys",
    "uniqueness",
    "borrowing",
    "comparisons",
    "paths",
  ],
  "plugin/rules": ["decoupling", "composition", "partitioning"],
  "plugin/emit": ["text", "source", "component", "output", "routing", "inPlace"],
  runtime: [
    "wire",
    "state",
    "schema",
    "system",
    "batches",
    "client",
    "host",
    "recording",
    "ahead",
    "parts",
    "embedded",
    "tcp",
    "threads",
  ],
  "runtime/host": ["scope", "interfaces"],
  "runtime/parts": ["timers", "async", "membrane", "coordination", "durable", "callbacks"],
  "runtime/parts/coordination": ["ahead", "loans", "barriers", "channels"],
  "runtime/parts/durable": ["storage", "durability"],
  "runtime/tcp": ["cluster", "transport", "process", "relay"],
  tools: ["threads", "simulator", "cluster", "performance", "verify", "testing", "build", "viz", "cli"],
  "tools/cluster": ["repartition", "data", "load", "process", "deploy", "local"],
  "tools/performance": ["measure", "bench", "optimizer"],
  "tools/verify": ["durability", "refinement", "campaign", "counterexample", "worker", "threads"],
  "tools/simulator": ["observe", "workload", "host", "trace", "schedulers", "faults"],
};

const exactly = (paths) => paths.map((path) => `^${path.replaceAll(".", "\\.")}$`);
const typescript = ["^node_modules/(ts-morph|@ts-morph|typescript)/"];
const forbid = (name, comment, from, to) => ({ name, comment, severity: "error", from, to });

const layerRules = Object.entries(layers).flatMap(([parent, folders]) =>
  folders.map((folder, index) =>
    forbid(
      "imports-point-down",
      `${parent}/${folder} may import only the layers of ${parent} that are listed before it.`,
      { path: `^${parent}/${folder}/` },
      { path: `^${parent}/[^/]+/`, pathNot: `^${parent}/(${folders.slice(0, index + 1).join("|")})/` },
    ),
  ),
);

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    ...layerRules,
    {
      ...forbid("no-folder-cycles", "Move what both folders need into a lower one.", {}, { circular: true }),
      scope: "folder",
      from: { path: "^(decorators|plugin|runtime|tools)/" },
    },
    forbid(
      "no-module-cycles",
      "No modules refer to each other's values, in tests and scripts either.",
      {},
      { circular: true, viaOnly: { dependencyTypesNot: ["type-only"] } },
    ),
    forbid(
      "no-circular",
      "In the product, not even types form a cycle. Only the layout of a deployment has one.",
      {
        path: "^(decorators|plugin|runtime|tools)/",
        pathNot: ["/system/(deployment|coordinationLayout)\\.ts$"],
      },
      { circular: true },
    ),
    forbid("resolvable", "Every import must resolve.", {}, { couldNotResolve: true }),
    forbid(
      "decorators-import-nothing",
      "The decorators stay inert and small. Their only dependency stores legacy decorator metadata.",
      { path: "^decorators/", pathNot: "^decorators/manifest\\.ts$" },
      { pathNot: ["^decorators/", "^node_modules/reflect-metadata/"] },
    ),
    forbid(
      "decorators-read-no-manifest",
      "The compiler and the runtime share the manifest, which needs Node. The decorators also load in a browser.",
      { path: "^decorators/" },
      { path: "^decorators/manifest\\.ts$" },
    ),
    forbid(
      "runtime-stands-alone",
      "A deployed node loads neither the compiler nor a tool.",
      { path: "^runtime/" },
      { path: ["^(plugin|tools|samples|bench|scripts)/", ...typescript] },
    ),
    forbid(
      "parts-load-separately",
      "A protocol that needs one optional part must not load another. The parts meet in runtime/host/interfaces.",
      { path: "^runtime/(?:parts/(async|coordination|durable)|tcp)/" },
      { path: "^runtime/parts/(async|coordination)/", pathNot: "^runtime/parts/$1/" },
    ),
    forbid(
      "volatile-state-loads-no-membrane",
      "Only a log always needs the membrane. Other code gets it through runtime/host/interfaces.",
      { path: "^runtime/(parts/coordination|tcp|threads)/" },
      { path: "^runtime/parts/membrane/" },
    ),
    forbid(
      "compiler-stands-alone",
      "The compiler runs no protocol, so it needs neither the runtime nor a tool.",
      { path: "^plugin/" },
      { path: "^(runtime|tools|samples|bench|scripts)/" },
    ),
    forbid(
      "verifier-is-independent",
      "The verifier checks the compiler, so it must not share the compiler's code, even indirectly.",
      { path: "^tools/(verify|simulator)/" },
      { path: "^plugin/", pathNot: "^plugin/(loader|link)/", reachable: true },
    ),
    forbid(
      "loader-imports-no-pass",
      "The verifier and deployed programs use the loader and the linker, and must not get the compiler with them.",
      { path: "^plugin/(loader|link)/" },
      { path: ["^plugin/", ...typescript], pathNot: "^plugin/(loader|link)/" },
    ),
    forbid(
      "run-files-can-be-bundled",
      "A deployed run.ts imports riven/testing for its invariants, and bundling needs Riven's files on disk.",
      { path: "^tools/testing/" },
      { path: "^plugin/link/link\\.ts$", reachable: true },
    ),
    forbid(
      "proof-and-trials-are-independent",
      "The trials of reordering check the proof of monotonicity. The layers already keep them from importing it.",
      { path: "^plugin/analysis/monotonicity/" },
      { path: "^plugin/analysis/reordering/" },
    ),
    ...Object.entries(entries).map(([product, files]) =>
      forbid(
        "entry-files-only",
        `Tools import ${product} through its entry files. The loader, the linker and the transformer are open to them.`,
        { path: "^tools/" },
        { path: `^${product}/`, pathNot: [...exactly(files), "^plugin/(loader|link|transformer)/[^/]+$"] },
      ),
    ),
    forbid(
      "rules-and-analyses-read-the-model",
      "The frontend is replaceable, and a rule can be read without knowing how code is parsed or printed.",
      { path: "^plugin/(rules|analysis|planner)/" },
      { path: "^plugin/(frontend|emit)/" },
    ),
    forbid(
      "syntax-trees-stay-at-the-ends",
      "ts-morph may not follow the native TypeScript compiler, so only three folders and the adapter for tsc depend on it.",
      {
        path: "^(plugin|tools|samples)/",
        pathNot: ["^plugin/(frontend|emit|editor)/", "^plugin/transformer/patchProgram"],
      },
      { path: typescript },
    ),
    forbid(
      "built-ins-are-not-linked",
      "Only the compiler and the simulator read the table of built-ins, so no program of a user holds it.",
      { path: "^(decorators|runtime|plugin/loader)/" },
      { path: "^decorators/builtIns" },
    ),
    forbid("product-without-tests", "Only tests import tests.", { pathNot: "^test/" }, { path: "^test/" }),
    forbid(
      "samples-use-the-package",
      "A sample is user code: it imports the package's entry points and its own files. A variant may import its original's.",
      { path: "^samples/([^/]+?)(?:-batched/|/)" },
      {
        pathNot: [
          "^samples/$1/",
          "^samples/$1-batched/",
          ...exactly(publicEntries),
          "^(node:)?[a-z_]+(/promises|/strict)?$",
          "^node_modules/@nestjs/common/",
          "^node_modules/fastify/",
          "^node_modules/(minisearch|pino|zod)/",
          "^node_modules/(@types/)?(pg|ws)/",
        ],
      },
    ),
    forbid(
      "samples-use-the-package-by-name",
      'A sample imports "riven", not a path into this repository.',
      { path: "^samples/" },
      { path: exactly(publicEntries), dependencyTypesNot: ["aliased"] },
    ),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: {
      path: "^(test/[.]tmp|test/fixtures|test/mutation/stryker|test/package/toolchains|bench/latency/exchange|bench/public/subjects|plugin/editor/vscode)/",
    },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "require", "node", "default", "types"],
      extensions: [".ts", ".js", ".mjs", ".cjs", ".d.ts"],
    },
  },
};
