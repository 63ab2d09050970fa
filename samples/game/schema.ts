import { z } from "zod";

export const Command = z.discriminatedUnion("type", [
  z.object({ type: z.literal("move"), seq: z.number(), x: z.number().int().min(0), y: z.number().int().min(0) }),
  z.object({ type: z.literal("wall"), seq: z.number(), x: z.number().int().min(0), y: z.number().int().min(0) }),
]);
export type Command = z.infer<typeof Command>;

export const CreateRoom = z.object({ name: z.string().min(1).max(40), seed: z.number().int().optional() });
export const JoinQuery = z.object({ room: z.string(), user: z.string() });

export interface Listing {
  readonly id: string;
  readonly name: string;
  readonly players: number;
}

export type RoomEvent =
  | { type: "joined"; user: string; name: string; at: number }
  | { type: "left"; user: string }
  | { type: "route"; user: string; steps: number }
  | { type: "wall"; at: number }
  | { type: "tick"; tick: number; positions: Record<string, number>; coin: number }
  | { type: "closed" };
