/** Where everything stands in one view, as plain JSON. */
import type { Chip, Size } from "./measures.ts";
import type { View } from "./scene.ts";

export interface Box extends Size {
  readonly x: number;
  readonly y: number;
}

export type Point = readonly [x: number, y: number];

export type Layouts = { readonly [V in View]: Layout };

export interface Layout extends Size {
  /** Where most messages of a request go: to the right, or down. */
  readonly direction: "LR" | "TB";
  /** What surrounds the cards of a role; one that has a single card needs none. */
  readonly roles: { readonly [role: string]: Box };
  readonly cards: { readonly [card: string]: PlacedCard };
  readonly lines: readonly Line[];
}

export interface PlacedCard extends Box {
  readonly chips: readonly Chip[];
}

/** What goes between two cards, either way. It is drawn in two halves, with the names of the messages between them. */
export interface Line {
  readonly ends: readonly [card: string, card: string];
  readonly internal: boolean;
  /** Positions in the messages of the picture. */
  readonly messages: readonly number[];
  readonly label: Box;
  /** From the first card to the names, and from them to the second: for the attribute `d` of SVG paths. */
  readonly halves: readonly [string, string];
}
