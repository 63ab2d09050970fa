/** What `riven check` and `riven explain` print for the uses of `Ahead`. */
import { count, withAbsoluteFiles } from "../../../plugin/diagnostics/index.ts";
import { describeAhead } from "../../../plugin/internal.ts";
import type { CheckedApplication } from "../../build/buildInPlace.ts";
import type { Context } from "../context.ts";
import { displayPath } from "../folder.ts";
import type { Outcome } from "../outcome.ts";

export function checkApplications(applications: readonly CheckedApplication[]): Outcome {
  const diagnostics = applications.flatMap(({ diagnostics, root }) =>
    diagnostics.map((each) => withAbsoluteFiles(each, root)),
  );
  const handlers = applications.flatMap((application) => application.handlers);
  const lines = handlers.map(describeAhead);
  const verdict = `${count(handlers.length, "handler")} with Ahead: ${diagnostics.length === 0 ? "no problems found" : "no errors"}.`;
  const isAccepted = diagnostics.every(({ severity }) => severity !== "error");
  return { diagnostics, text: isAccepted ? [...lines, verdict].join("\n") : "", result: { handlers } };
}

export function explainApplications(applications: readonly CheckedApplication[], { io, colours }: Context): Outcome {
  const outcome = checkApplications(applications);
  const components = applications
    .flatMap(({ emit }) => emit())
    .flatMap(({ component }) => component ?? [])
    .map(({ functions, compiled, modules }) => ({
      functions: [...functions, ...compiled.map(({ name, module }) => `${name} of ${module}`)],
      modules: Object.fromEntries([...modules].map(([file, text]) => [displayPath(file, io.cwd), text])),
    }));
  const listings = components.flatMap(({ functions, modules }) => [
    colours.bold(`The workers compute ${functions.join(", ")} with this code:`),
    ...Object.entries(modules).map(([file, text]) => `${colours.dim(`// ${file}`)}\n${text.trimEnd()}`),
  ]);
  const text = [...listings, outcome.text].filter((part) => part !== "").join("\n\n");
  return { ...outcome, text, result: { ...outcome.result, components } };
}
