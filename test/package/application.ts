/** An application for the bundler tests. It runs a protocol and reports which version of it the bundle contains. */
import { runInMemory } from "riven/runtime";
import echo from "./echo/run.ts";

interface Handlers {
  say(): void;
}

/** Runs the protocol, then makes a handler throw to find the source location in its stack trace. */
export async function runEcho(): Promise<{
  readonly rewritten: boolean;
  readonly validated: boolean;
  readonly failsAt: string | undefined;
}> {
  const { rewritten, validated, commands } = await runInMemory(echo, { clients: 1, seconds: 0.1, warmUpSeconds: 0 });
  if (commands === 0) throw new Error("No command completed.");
  const { role } = echo.roles[0] ?? {};
  const Server = (echo.rewritten?.components["Server"]?.["main"] ?? role) as unknown as new () => Handlers;
  try {
    new Server().say();
  } catch (error) {
    return { rewritten, validated, failsAt: /\w+\.ts:\d+/.exec((error as Error).stack ?? "")?.[0] };
  }
  return { rewritten, validated, failsAt: undefined };
}
