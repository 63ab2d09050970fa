/** Asks the compiler about the files after each pause in the typing. Old results remain until new ones replace them. */
import { useLayoutEffect, useState } from "preact/hooks";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { Drawing, Engine, Files, Generated, Subject } from "../../engine/api.ts";
import { messageOf } from "../notice.tsx";

export interface Checked {
  /** The texts to which the spans and the fixes refer. */
  readonly files: Files;
  readonly subject: Subject;
  readonly diagnostics: readonly Diagnostic[];
}

interface Answers {
  readonly checked?: Checked;
  readonly drawn?: { readonly files: Files; readonly drawing: Drawing } | undefined;
  readonly generated?: {
    readonly files: Files;
    readonly output: Generated["files"];
    readonly summary: readonly string[];
  };
  readonly ended?: { readonly files: Files; readonly failure?: string } | undefined;
}

export interface Analysis extends Omit<Answers, "ended"> {
  /** The texts in the editors. */
  readonly files: Files;
  readonly isDone: boolean;
  readonly failure: string | undefined;
  readonly retry: () => void;
}

const PAUSE_MS = 250;
/** Each fix costs a trial compilation, so only the first diagnostics get theirs. */
const MAX_FIXED = 8;

export function useAnalysis(engine: Engine, files: Files): Analysis {
  const [{ ended, ...answers }, setAnswers] = useState<Answers>({});
  const [attempt, setAttempt] = useState(0);
  useLayoutEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const publish = (news: Answers): void => {
      if (!signal.aborted) setAnswers((before) => ({ ...before, ...news }));
    };
    const start = (): void => {
      analyse(engine, files, signal, publish).then(
        () => publish({ ended: { files } }),
        (error: unknown) => publish({ ended: { files, failure: messageOf(error) } }),
      );
    };
    publish({ ended: undefined });
    const timer = setTimeout(start, answers.checked === undefined ? 0 : PAUSE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [files, attempt]);
  const hasEnded = ended?.files === files;
  const failure = hasEnded ? ended.failure : undefined;
  return {
    ...answers,
    files,
    failure,
    isDone: hasEnded && failure === undefined,
    retry: () => setAttempt(attempt + 1),
  };
}

async function analyse(
  engine: Engine,
  files: Files,
  signal: AbortSignal,
  publish: (news: Answers) => void,
): Promise<void> {
  const subject = await engine.identify(files, { signal });
  publish({ checked: { files, subject, diagnostics: errorsFirst(await engine.analyse(files, { signal })) } });
  const generated = await engine.generate(files, { signal });
  let diagnostics = errorsFirst(generated.diagnostics);
  const { files: output, summary = [] } = generated;
  publish({ checked: { files, subject, diagnostics }, generated: { files, output, summary } });
  const hasErrors = diagnostics[0]?.severity === "error";
  const draw = async (): Promise<void> => {
    const drawing = await engine.draw(files, { signal });
    // The last diagram stays while the visitor is typing, but not beside code that has none.
    if (drawing !== undefined) publish({ drawn: { files, drawing } });
    else if (!hasErrors || subject.kind === "inPlace") publish({ drawn: undefined });
  };
  const findFixes = async (): Promise<void> => {
    for (const [index, diagnostic] of diagnostics.slice(0, MAX_FIXED).entries()) {
      diagnostics = diagnostics.with(index, {
        ...diagnostic,
        fixes: await engine.fixes(files, diagnostic, { signal }),
      });
      publish({ checked: { files, subject, diagnostics } });
    }
  };
  for (const step of hasErrors ? [findFixes, draw] : [draw, findFixes]) await step();
}

function errorsFirst(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  return diagnostics.toSorted((a, b) => Number(b.severity === "error") - Number(a.severity === "error"));
}

export function errorsOf(checked: Checked | undefined): readonly Diagnostic[] {
  return checked?.diagnostics.filter(({ severity }) => severity === "error") ?? [];
}
