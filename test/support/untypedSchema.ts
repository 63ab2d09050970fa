import type { ProtocolSchema } from "../../decorators/schema.ts";

/** Prints a schema without types, for a test of the loader whose program has no build. Its external role is `Client`, and its server needs the loader. */
export function untypedSchema(server: string, ...handlers: readonly string[]): string {
  const empty = { parameters: [], durable: {}, handlers: {} };
  const open = Object.fromEntries(handlers.map((name) => [name, { senders: ["Client"] }]));
  const roles = {
    Client: { ...empty, external: true },
    [server]: { ...empty, external: false, needsLoader: true as const, handlers: open },
  };
  return JSON.stringify({ roles, definitions: {} } satisfies ProtocolSchema);
}
