/** The geometry of a view, as plain JSON. */
import type { Chip, Size } from "./measures.ts";
import type { View } from "./scene.ts";

export interface Box extends Size {
  readonly x: number;
  readonly y: number;
}

export type Point = readonly [x: number, y: number];

export type Layouts = { readonly [V in View]: Layout };

export interface Layout extends Size {
  /** The main direction of message flow: left to right, or top to bottom. */
  readonly direction: "LR" | "TB";
  /** The frame around each role that has several cards. */
  readonly roles: { readonly [role: string]: Box };
  readonly cards: { readonly [card: string]: PlacedCard };
  readonly lines: readonly Line[];
}

export interface PlacedCard extends Box {
  readonly chips: readonly Chip[];
}

/**
 * The messages between two cards, in either direction. The line has two segments with the message names between them.
 */
export interface Line {
  readonly ends: readonly [card: string, card: string];
  readonly internal: boolean;
  /** Indexes into `Picture.messages`. */
  readonly messages: readonly number[];
  readonly label: Box;
  /** SVG path data from the first card to the label, and from the label to the second card. */
  readonly segments: readonly [string, string];
}
