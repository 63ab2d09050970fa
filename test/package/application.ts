/** An application for the bundler tests. It runs a protocol and reports which version of it the bundle contains. */
import { start } from "riven/runtime";
import { Client, Server as Original } from "./echo/protocol.ts";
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
  const running = await start({ system: echo });
  const client = running.connect(Client);
  const say = async (id: string) => client.call(Original, "server", "say", { id }, { answers: ["echoed"], by: "id" });
  await say("valid");
  const refusal = await say(7 as never).then(() => "", String);
  const validated = refusal.includes("payload.id is 7, but must be a string");
  await running.stop();
  const rewritten = echo.rewritten !== undefined;
  const { role } = echo.roles[0] ?? {};
  const Server = (echo.rewritten?.components["Server"]?.["main"] ?? role) as unknown as new () => Handlers;
  try {
    new Server().say();
  } catch (error) {
    return { rewritten, validated, failsAt: /\w+\.ts:\d+/.exec((error as Error).stack ?? "")?.[0] };
  }
  return { rewritten, validated, failsAt: undefined };
}
