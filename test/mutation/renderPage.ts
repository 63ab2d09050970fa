/** The part of the page about mutation testing that says what came of it. */
import type { Outcome, Outcomes, Survivor } from "./survivors.ts";

export const PAGE = "docs/internals/mutation-testing.md";

const START = "<!-- From here on written by `npm run test:long -- mutation`. -->";

/** The page with its last part anew. */
export function renderPage(page: string, outcomes: Outcomes): string {
  const [above = ""] = page.split(START);
  const files = Object.entries(outcomes);
  const rows = files.map(([file, outcome]) => row(file, outcome));
  const total = row("**all of these**", {
    when: "",
    hash: "",
    killed: sum(files, ({ killed }) => killed),
    words: sum(files, ({ words }) => words),
    survivors: files.flatMap(([, { survivors }]) => survivors),
  });
  const explained = files.flatMap(([file, { survivors }]) => explain(file, survivors));
  return `${above}${START}

| file | killed | only words | explained | open | score | when |
| --- | --- | --- | --- | --- | --- | --- |
${[...rows, total].join("\n")}

## Survivors, explained

${explained.join("\n")}
`;
}

function row(file: string, { when, patience, killed, words, survivors }: Outcome): string {
  const open = survivors.filter(({ why }) => why === "").length;
  const meant = killed + open;
  const share = `${((100 * killed) / meant).toFixed(0)} %`;
  const score = meant === 0 ? "" : patience === undefined ? share : `at least ${share}`;
  const name = file.startsWith("plugin/") ? `\`${file.slice("plugin/".length)}\`` : file;
  return `| ${[name, killed, words, survivors.length - open, open, score, when].join(" | ")} |`;
}

function sum(files: readonly (readonly [string, Outcome])[], of: (outcome: Outcome) => number): number {
  return files.reduce((all, [, outcome]) => all + of(outcome), 0);
}

/** One reason often holds for several. */
function explain(file: string, survivors: readonly Survivor[]): readonly string[] {
  const reasons = [...new Set(survivors.map(({ why }) => why))].filter((why) => why !== "");
  if (reasons.length === 0) return [];
  const lines = reasons.map((why) => {
    const places = survivors.filter((one) => one.why === why).map(({ at }) => at.split(":")[0]);
    return `- line ${[...new Set(places)].join(", ")}: ${why}`;
  });
  return [`**\`${file.slice("plugin/".length)}\`**`, "", ...lines, ""];
}
