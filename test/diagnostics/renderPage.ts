/** The page of a diagnostic, in Markdown. */
import { catalog, type Code } from "../../plugin/diagnostics/codes.ts";
import type { DiagnosticEntry, Group } from "../../plugin/diagnostics/entry.ts";
import { TERMINAL, type ExampleFiles } from "../../plugin/diagnostics/examples/example.ts";
import type { Scenario, ScenarioStep } from "../../plugin/diagnostics/scenario.ts";

const MADE = "<!-- Made by `npm run docs:diagnostics` from plugin/diagnostics/codes. -->";

/**
 * @param said What `riven check` says about the wrong example.
 * @param scenario What came of running it all the same.
 */
export function renderPage(code: Code, said: string, scenario: Scenario | undefined): string {
  const {
    name,
    severity,
    group,
    title,
    explanation,
    help,
    example,
    scenario: story,
    notShown,
  }: DiagnosticEntry = catalog[code];
  const same = Object.keys(example.right).filter((path) => example.right[path] === example.wrong[path]);
  const named = same.filter((path) => path !== TERMINAL).map((path) => `\`${path}\``);
  return [
    MADE,
    `# ${code} ${name}`,
    title,
    `_${severity}, ${group}_`,
    "## Why",
    explanation,
    ...(scenario === undefined
      ? []
      : renderScenario("This is what the wrong example below does when it is built all the same, and run:", scenario)),
    ...(story === undefined ? [] : renderScenario("What may happen:", story)),
    ...(notShown === undefined ? [] : [notShown]),
    "## What to do",
    help,
    ...(severity === "error"
      ? []
      : [`Where it does not matter, say so: \`// riven-disable-next-line ${code} -- the reason\`.`]),
    "## Wrong",
    ...renderFiles(example.wrong, []),
    "`riven check` says:",
    fence("text", said),
    "## Right",
    ...renderFiles(example.right, same),
    ...(named.length === 0 ? [] : [`${named.join(" and ")} as above.`]),
  ]
    .join("\n\n")
    .concat("\n");
}

function renderFiles(files: ExampleFiles, left: readonly string[]): readonly string[] {
  return Object.entries(files)
    .filter(([path]) => !left.includes(path))
    .flatMap(([path, text]) =>
      path === TERMINAL ? [fence("sh", text)] : [`\`${path}\``, fence(path.endsWith(".json") ? "json" : "ts", text)],
    );
}

function fence(language: string, text: string): string {
  return `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``;
}

function renderScenario(lead: string, scenario: Scenario): readonly string[] {
  const { participants, steps, outcome } = scenario;
  const id = (name: string): string => `p${String(participants.indexOf(name))}`;
  const line = (step: ScenarioStep): string =>
    "at" in step
      ? `Note over ${id(step.at)}: ${step.notes.map(escaped).join("<br/>")}`
      : `${id(step.from)}->>${id(step.to)}: ${escaped(step.message)}`;
  const lines = [...participants.map((name) => `participant ${id(name)} as ${escaped(name)}`), ...steps.map(line)];
  return [lead, fence("mermaid", ["sequenceDiagram", ...lines.map((text) => `  ${text}`)].join("\n")), outcome];
}

/** What Mermaid would take for the end of a line, for an entity or for a tag. */
function escaped(text: string): string {
  return text.replace(/[#;<>]/g, (character) => `#${String(character.charCodeAt(0))};`);
}

const GROUPS: Readonly<Record<Group, string>> = {
  language: "The language: what a role may do",
  decoupling: "Decoupling: why code may not run in a component of its own",
  partitioning: "Partitioning: why state may not be spread",
  plan: "The plan, and the project around it",
};

/** The list of all pages, by group. */
export function renderIndex(): string {
  const entries = Object.entries(catalog).sort(([a], [b]) => (a < b ? -1 : 1));
  const sections = (Object.keys(GROUPS) as Group[]).map((group) => {
    const rows = entries
      .filter(([, entry]) => entry.group === group)
      .map(([code, { name, severity, title }]) => `| [${code}](${code}.md) | ${name} | ${severity} | ${title} |`);
    return `## ${GROUPS[group]}\n\n| code | name | severity | what it says |\n| --- | --- | --- | --- |\n${rows.join("\n")}`;
  });
  return `${MADE}\n\n# Diagnostics\n\n${INTRODUCTION}\n\n${sections.join("\n\n")}\n`;
}

const INTRODUCTION = `Everything that Riven has to say about a protocol or its plan has a code, and each code a page: what is meant, why it is so, what to do,
and a small protocol that is wrong in this way beside one that is not. \`riven explain RVN301\` prints the same in a terminal. Warnings and
hints can be [disabled in the source](../reference/language.md#diagnostics-that-do-not-matter), errors cannot.`;
