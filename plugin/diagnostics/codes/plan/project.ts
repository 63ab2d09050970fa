import type { DiagnosticEntry } from "../../entry.ts";
import { projectExampleOf } from "../../examples/example.ts";
import { VOTING } from "../../examples/protocols/voting.ts";
import { ts } from "../../examples/ts.ts";

const TSCONFIG = ts`
  {
    "compilerOptions": {
      "target": "es2022",
      "module": "nodenext",
      "strict": true
    }
  }
`;

/** RVN40x: folders that there is no protocol in. */
export const projectCodes = {
  RVN400: {
    name: "no-such-folder",
    severity: "error",
    group: "plan",
    title: "The folder of the protocol is not there.",
    explanation: "Riven analyses the folder of one protocol: its `.ts` files, and `riven.plan.ts` beside them.",
    help: "Give the path of a folder, absolute or relative to the working directory.",
    example: projectExampleOf(
      { "voting/protocol.ts": VOTING, "tsconfig.json": TSCONFIG },
      { wrong: { command: "riven check votng" }, right: { command: "riven check voting" } },
    ),
  },
  RVN401: {
    name: "no-tsconfig",
    severity: "error",
    group: "plan",
    title: "The folder is not inside a project.",
    explanation:
      "What a protocol means depends on the compiler options: strictness, the library, how `riven` is resolved. " +
      "Riven takes them from the nearest `tsconfig.json`, in the folder of the protocol or above it. " +
      "A package without one is read with strict defaults. This folder has neither a `tsconfig.json` nor a `package.json` above it.",
    help: "Add a `tsconfig.json`, or run Riven on a folder inside a TypeScript project. `npx tsc --init` writes one.",
    example: projectExampleOf({ "voting/protocol.ts": VOTING }, { wrong: {}, right: { "tsconfig.json": TSCONFIG } }),
  },
  RVN402: {
    name: "unusable-tsconfig",
    severity: "error",
    group: "plan",
    title: "The tsconfig.json does not parse.",
    explanation: "Without the compiler options there are no types, and an analysis without types would be void.",
    help: "Mend the `tsconfig.json`; `npx tsc --showConfig` shows how TypeScript reads it.",
    example: projectExampleOf(
      { "voting/protocol.ts": VOTING },
      {
        wrong: { "tsconfig.json": TSCONFIG.replace(/\n\}$/, "") },
        right: { "tsconfig.json": TSCONFIG },
      },
    ),
  },
  RVN403: {
    name: "no-role",
    severity: "error",
    group: "plan",
    title: "The folder declares no role.",
    explanation:
      'A protocol consists of classes that are decorated with `Role` from `"riven"`. A decorator of that name from another ' +
      "module does not count, and neither do files that Riven leaves out: `run.ts`, `riven.plan.ts`, `rewritten/`, tests and `.d.ts`.",
    help: 'Decorate the classes of the protocol: `import { Role } from "riven";`, then `@Role()` before the class.',
    example: projectExampleOf(
      { "tsconfig.json": TSCONFIG },
      { wrong: { "voting/protocol.ts": "export class Leader {}" }, right: { "voting/protocol.ts": VOTING } },
    ),
  },
  RVN404: {
    name: "ambiguous-module",
    severity: "error",
    group: "plan",
    title: "The folder has two plans, or two run files.",
    explanation:
      "`riven.plan` and `run` may end with `.ts`, `.mts` or `.cts`. With two variants of one of them, Riven would silently ignore one.",
    help: "Delete or rename one of the two files.",
    example: projectExampleOf(
      { "voting/protocol.ts": VOTING, "tsconfig.json": TSCONFIG, "voting/run.ts": "export {};" },
      { wrong: { "voting/run.mts": "export {};" }, right: {} },
    ),
  },
} as const satisfies { readonly [code: `RVN40${number}`]: DiagnosticEntry };
