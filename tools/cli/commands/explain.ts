import { inspect } from "node:util";
import { Option } from "commander";
import {
  countDiagnostics,
  catalog,
  isCode,
  pageOf,
  printExample,
  readPage,
  renderPage,
  sourceFiles,
  wrap,
} from "../../../plugin/diagnostics/index.ts";
import {
  compile,
  describePlan,
  describeRewrites,
  describeRoles,
  describeServices,
  describeThreadsOnly,
  inferFootprints,
  inferKeysOfRoles,
  inferMessageFlow,
  type Pass,
  PASSES,
} from "../../../plugin/internal.ts";
import type { RivenCommand } from "../command.ts";
import { compilerProgress, type Context } from "../context.ts";
import { printable } from "../explain/printable.ts";
import { renderPlan } from "../explain/renderPlan.ts";
import { renderRewrites } from "../explain/renderRewrites.ts";
import { renderRoles } from "../explain/renderRoles.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { explainApplications } from "../inPlace/checkApplications.ts";
import { withApplications } from "../inPlace/withApplications.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";

interface ExplainOptions {
  readonly effects?: true;
  readonly after?: Pass | Analysis;
}

/** Analyses that the rules run on demand. They are not passes, so `--after` computes them from the protocol. */
const ANALYSES = { inferFootprints, inferKeys: inferKeysOfRoles, inferMessageFlow };

type Analysis = keyof typeof ANALYSES;

/** `openProject` is omitted because it returns syntax trees. */
const SHOWN_PASSES = [...PASSES.filter((pass) => pass !== "openProject"), ...Object.keys(ANALYSES)];

function isAnalysis(name: string): name is Analysis {
  return Object.hasOwn(ANALYSES, name);
}

export function declare(command: RivenCommand): void {
  command
    .description(
      "Given a folder, prints each role's state, the reads, writes and sends of each handler, the rewrites that " +
        "are safe, the reasons why others are refused, and the result of the plan. For the uses of Ahead, prints " +
        "the code that the workers run. Given a diagnostic code, prints its documentation.",
    )
    .argument("[folder or code]", "the protocol's folder, or a diagnostic code such as RVN302", ".")
    .option("--effects", "list every effect of each handler with its conditions")
    .addOption(
      new Option("--after <pass>", "print the output of a compiler pass or analysis").choices(SHOWN_PASSES).hideHelp(),
    )
    .examples("riven explain voting", "riven explain voting --effects", "riven explain RVN302")
    .performs((subject: string, options: ExplainOptions, context: Context) => {
      if (/^rvn\d+$/i.test(subject)) return explainCode(subject.toUpperCase(), context);
      if (options.after !== undefined) return explainPass(subject, options.after, context);
      const explainProtocol = (): Outcome => explainFolder(subject, options.effects === true, context);
      return withApplications(subject, context, explainApplications, explainProtocol);
    });
}

function explainCode(code: string, { colours }: Context): Outcome {
  if (!isCode(code)) {
    const [first, last] = [Object.keys(catalog)[0] ?? "", Object.keys(catalog).at(-1) ?? ""];
    throw new UsageError(
      `There is no diagnostic ${code}.`,
      `Codes range from ${first} to ${last}. riven check prints the code of each diagnostic.`,
    );
  }
  const { name, severity, group } = catalog[code];
  const page = readPage(code);
  const { title, explanation, scenario, help } = page;
  return {
    text: renderPage(code, page, colours.isColorSupported),
    result: {
      ...{ code, name, severity, group, title, explanation, scenario, help },
      example: { wrong: printExample(page.wrong), right: printExample(page.right) },
      page: pageOf(code).file,
    },
  };
}

function explainPass(folder: string, after: Pass | Analysis, { io, colours }: Context): Outcome {
  const path = existingFolder(folder, io.cwd);
  let found: { readonly output: unknown; readonly milliseconds: number } | undefined;
  const { root, protocol, diagnostics } = compile(path, {
    precise: true,
    explore: after === "inferRewrites",
    trace: (pass, output, milliseconds) => {
      if (pass === after) found = { output, milliseconds };
    },
  });
  if (isAnalysis(after) && protocol.roles.length > 0) {
    const start = performance.now();
    found = { output: ANALYSES[after](protocol), milliseconds: performance.now() - start };
  }
  if (found === undefined) return { diagnostics, root, text: `Compilation stopped before ${after}.`, result: null };
  const output = printable(found.output);
  const text = inspect(output, {
    depth: null,
    colors: colours.isColorSupported,
    breakLength: 120,
    maxArrayLength: null,
  });
  return { text, result: { pass: after, milliseconds: found.milliseconds, output } };
}

function explainFolder(folder: string, effects: boolean, context: Context): Outcome {
  const { io, colours } = context;
  const path = existingFolder(folder, io.cwd);
  const compiled = compile(path, {
    emit: false,
    explore: true,
    ...compilerProgress(context),
  });
  const { root, protocol, exploration, rewrite, diagnostics } = compiled;
  const services = [...describeServices(compiled), ...describeThreadsOnly(compiled.services)];
  const aboutServices = services.map((line) => wrap(line, "")).join("\n");
  if (protocol.roles.length === 0)
    return { diagnostics, root, text: aboutServices, result: services.length === 0 ? null : { services } };
  const { name } = sourceFiles(root, io.cwd);
  const roles = describeRoles(protocol, name);
  const rewrites = describeRewrites(exploration, name);
  const plan = describePlan(rewrite);
  const sections = [
    renderRoles(roles, effects, colours),
    renderRewrites(exploration, { ...colours, name }),
    renderPlan(plan, colours),
    aboutServices,
  ];
  // Only count the diagnostics: printing them is the job of `check`, and would bury the explanation.
  const more =
    diagnostics.length === 0
      ? []
      : [`${countDiagnostics(diagnostics)}; riven check ${displayPath(path, io.cwd)} shows them.`];
  const text = [...sections, ...more].filter((section) => section !== "").join("\n\n");
  return { text, result: { roles, rewrites, plan } };
}
