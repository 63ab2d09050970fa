import type { ChildProcess } from "node:child_process";
import { once } from "node:events";

/** Resolves to the next message of a process, and rejects if that ends first. */
export async function answerOf<Answer = number>(child: ChildProcess): Promise<Answer> {
  const done = new AbortController();
  const ended = once(child, "exit", done).then(() =>
    Promise.reject(new Error("A process of the benchmark has ended.")),
  );
  const [answer] = (await Promise.race([once(child, "message", done), ended]).finally(() => done.abort())) as [Answer];
  return answer;
}
