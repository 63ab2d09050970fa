/** The page of one diagnostic, for `riven explain RVN302`. */
import { catalog, type Code } from "./codes.ts";
import type { DiagnosticEntry } from "./entry.ts";
import { printFiles } from "./examples/printFiles.ts";
import { tellScenario } from "./scenario.ts";
import { scenarios } from "./scenarios.ts";
import { coloursFor, indented, wrap } from "./renderText.ts";

/** Whether there is a diagnostic of that code. */
export function isCode(text: string): text is Code {
  return Object.hasOwn(catalog, text);
}

export function renderEntry(code: Code, colour: boolean): string {
  const c = coloursFor(colour);
  const entry: DiagnosticEntry = catalog[code];
  const prose = (markdown: string): string =>
    wrap(markdown).replace(/`([^`\n]+)`/g, (_, inner: string) => (colour ? c.cyan(inner) : `\`${inner}\``));
  const { wrong, right } = entry.example;
  const scenario = scenarios[code] ?? entry.scenario;
  return [
    `${c.bold(`${code} ${entry.name}`)}  ${c.dim(`${entry.severity}, ${entry.group}`)}\n${prose(entry.title)}`,
    `${c.bold("Why")}\n${prose(entry.explanation)}`,
    ...(scenario === undefined
      ? []
      : [
          `${c.bold("What goes wrong")}\n${tellScenario(scenario)
            .map((line) => wrap(line, "  ", "    "))
            .join("\n")}`,
        ]),
    ...(entry.notShown === undefined ? [] : [prose(entry.notShown)]),
    `${c.bold("What to do")}\n${prose(entry.help)}`,
    `${c.bold("Wrong")}\n${indented(printFiles(wrong), "  ")}`,
    `${c.bold("Right")}\n${indented(printFiles(right, wrong), "  ")}`,
  ].join("\n\n");
}
