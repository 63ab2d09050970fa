/** Examples of diagnostics: small protocols that can be pasted into a project, with everything that they need. */

/** Stands among the files of an example for what is typed in a terminal. */
export const TERMINAL = "terminal";

/** The files of a protocol's folder, by path; or those of a project, and under {@link TERMINAL} the command that is run in it. */
export interface ExampleFiles {
  readonly [path: string]: string;
}

export interface Example {
  /** Gets the diagnostic. */
  readonly wrong: ExampleFiles;
  /** Does not, nor any other. */
  readonly right: ExampleFiles;
  /** What shows that the wrong one goes wrong, if a run can. */
  readonly run: ExampleRun | undefined;
}

/** How a client uses the system, with one node of each role. */
export interface ExampleRun {
  /**
   * Statements of the client, by when they run: for its `n`-th `request`, or for a message `m` that it receives. The nodes are
   * `this.bank` for a role `Bank`.
   */
  readonly client: { readonly request: string; readonly [message: string]: string };
  /** Of roles that have more than one node. */
  readonly nodes?: { readonly [role: string]: number };
  /** Whether it takes a crash to go wrong. */
  readonly faults?: boolean;
  /** What clients of the right protocol do, where it has other messages. */
  readonly rightClient?: ExampleRun["client"];
}

/** What is written out in the table. */
interface Sketch {
  /** The classes of the protocol, or everything in its file but what is imported from `riven`. */
  readonly protocol?: string;
  /** In the place of `protocol`: classes beside a `Client` and a `Participant`, which are added where they are used. */
  readonly classes?: string;
  /** In the place of `classes`: members of a class `Leader`. */
  readonly members?: string;
  /** `plan(Leader, …)`, or the whole file. */
  readonly plan?: string;
  /** What else is in the folder. */
  readonly files?: ExampleFiles;
}

/** An example of what both sides have, and of what only one has. */
export function exampleOf({
  wrong,
  right,
  run,
  ...both
}: Sketch & { readonly wrong: Sketch; readonly right: Sketch; readonly run?: ExampleRun }): Example {
  return { wrong: complete({ ...both, ...wrong }), right: complete({ ...both, ...right }), run };
}

/** The command of examples whose diagnostic comes from the verifier. */
export const BUILD = "riven build";

/** Creates an example that only a build diagnoses, because the protocol has to be run. */
export function builtExampleOf(sketches: Sketch & { readonly wrong: Sketch; readonly right: Sketch }): Example {
  const { wrong, right } = exampleOf(sketches);
  return { wrong: { ...wrong, [TERMINAL]: BUILD }, right: { ...right, [TERMINAL]: BUILD }, run: undefined };
}

/** The folder of the protocol in examples about projects, and what is run there. */
const COMMAND = "riven check voting";

/** An example about a project around the folder `voting`, whose files have to be there, or to make sense. */
export function projectExampleOf(
  both: ExampleFiles,
  { wrong, right }: { readonly wrong: ExampleFiles; readonly right: ExampleFiles },
): Example {
  const sideOf = ({ command = COMMAND, ...files }: ExampleFiles): ExampleFiles => ({
    ...Object.fromEntries(
      Object.entries({ ...both, ...files }).map(([path, text]) => [
        path,
        path.endsWith(".ts") ? withImports(text) : text,
      ]),
    ),
    [TERMINAL]: command,
  });
  return { wrong: sideOf(wrong), right: sideOf(right), run: undefined };
}

function complete({
  members = "",
  classes = `@Role()\nexport class Leader {\n${members.replace(/^(?=.)/gm, "  ")}\n}`,
  protocol = withOthers(classes),
  plan,
  files,
}: Sketch): ExampleFiles {
  const text = withImports(protocol);
  return {
    ...files,
    "protocol.ts": text,
    ...(plan !== undefined && { "riven.plan.ts": completePlan(plan, protocol) }),
  };
}

function withOthers(classes: string): string {
  const asksParticipants = /\bParticipant\b/.test(classes);
  const hasClients = asksParticipants || /\bClient\b/.test(classes);
  return [...(hasClients ? [CLIENT] : []), ...(asksParticipants ? [PARTICIPANT] : []), classes].join("\n\n");
}

const CLIENT = `@Role({ external: true })
export abstract class Client {
  abstract decided(m: { id: string }): void;
}`;

const PARTICIPANT = `@Role()
export class Participant {
  @On() vote(m: { id: string }, from: Ref<Client>): void {
    from.decided({ id: m.id });
  }
}`;

/** What `riven` exports, as far as examples use it; each is followed by a bracket wherever it is used. */
const EXPORTED =
  "After Determines Durable Every Fifo Forget GrowMap GrowSet injective journal MaxReg On Once OnRecover OnStart peer peers pure Role self Tally timers";

function withImports(text: string): string {
  if (/^import .* from "riven";$/m.test(text)) return text;
  const uses = (name: string): boolean => new RegExp(String.raw`(?<![.\w])${name}[(<]`).test(text);
  const names = [...EXPORTED.split(" ").filter(uses), ...(uses("Ref") ? ["type Ref"] : [])];
  return names.length === 0 ? text : `import { ${names.join(", ")} } from "riven";\n\n${text}`;
}

function completePlan(plan: string, protocol: string): string {
  if (/^(import|export) /m.test(plan)) return plan;
  const exported = [...protocol.matchAll(/^export (?:abstract )?(?:class|function|const) (\w+)/gm)];
  const used = exported.flatMap(([, name = ""]) => (new RegExp(String.raw`\b${name}\b`).test(plan) ? [name] : []));
  const imports = `import { plan } from "riven";\nimport { ${used.join(", ")} } from "./protocol.ts";`;
  return `${imports}\n\nexport default ${plan};\n`;
}
