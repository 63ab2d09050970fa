/** An application that runs a protocol of its own. Bundled, and run as a test: it finds out for itself what it got. */
import { runInMemory } from "riven/runtime";
import echo from "./echo/run.ts";

interface Handlers {
  say(): void;
}

/** What ran, and where a handler fails that gets no message. */
export async function runEcho(): Promise<{
  readonly rewritten: boolean;
  readonly validated: boolean;
  readonly failsAt: string | undefined;
}> {
  const { rewritten, validated, commands } = await runInMemory(echo, { clients: 1, seconds: 0.1, warmUpSeconds: 0 });
  if (commands === 0) throw new Error("Nothing was completed.");
  const { role } = echo.roles[0] ?? {};
  const Server = (echo.rewritten?.components["Server"]?.["main"] ?? role) as unknown as new () => Handlers;
  try {
    new Server().say();
  } catch (error) {
    return { rewritten, validated, failsAt: /\w+\.ts:\d+/.exec((error as Error).stack ?? "")?.[0] };
  }
  return { rewritten, validated, failsAt: undefined };
}
