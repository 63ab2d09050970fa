/**
 * How large things are, before anybody draws them. Names are set in a monospaced face, so their width is known without a
 * browser: those that systems have are 0.6 of their size wide, or a little narrower.
 */
import type { CardRow, FieldPicture, Message } from "../picture/picture.ts";
import type { SceneCard } from "./scene.ts";

export const TEXT = 12;
export const SMALL_TEXT = 11;
export const ROW = 20;
export const HEADER = 32;
export const PADDING = 12;
/** Of a name on a line between two cards. */
export const LABEL_ROW = 17;
/** Before a name: what kind of thing it is, or which way it goes. */
export const ICON = 15;
const LABEL_PADDING = 7;
const CHIP_ROW = 17;
const CHIP_GAP = 9;
const LEAST_WIDTH = 120;
/** Partitions show as a stack of cards: so much is seen of the lowest. */
export const STACK = 6;
/** State beyond this goes to the next line. */
const CHIPS_WIDTH = 190;
const BADGE = 34;

export interface Size {
  readonly width: number;
  readonly height: number;
}

export function textWidth(text: string, size = TEXT): number {
  return Math.ceil(text.length * size * 0.602);
}

/** A piece of state in a card, relative to its corner. */
export interface Chip {
  readonly field: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

export interface CardMeasures extends Size {
  /** With the cards behind it. */
  readonly outer: Size;
  readonly chips: readonly Chip[];
}

export function measureCard(card: SceneCard): CardMeasures {
  const { heading, state } = card;
  const rows = card.rows.map((row) => {
    const note = noteOf(row);
    return ICON + textWidth(row.name) + (note === "" ? 0 : 14 + textWidth(note, SMALL_TEXT));
  });
  const names = state.map(({ name }) => textWidth(name, SMALL_TEXT));
  const inner = Math.max(
    LEAST_WIDTH - 2 * PADDING,
    textWidth(heading, TEXT + 1) + (card.partitions > 1 ? BADGE : 0),
    ...rows,
    ...names,
    Math.min(
      CHIPS_WIDTH,
      names.reduce((total, width) => total + width + CHIP_GAP, -CHIP_GAP),
    ),
  );
  const top = HEADER + card.rows.length * ROW + 8;
  const chips = layChips(state, inner, top);
  const last = chips.at(-1);
  const height = last === undefined ? top : last.y + CHIP_ROW + 6;
  const width = inner + 2 * PADDING;
  const stack = card.partitions > 1 ? STACK : 0;
  return { width, height, outer: { width: width + stack, height: height + stack }, chips };
}

function layChips(fields: readonly FieldPicture[], width: number, top: number): readonly Chip[] {
  let [x, y] = [0, top + 2];
  return fields.map(({ name }) => {
    const own = textWidth(name, SMALL_TEXT);
    if (x > 0 && x + own > width) [x, y] = [0, y + CHIP_ROW];
    const chip = { field: name, x: PADDING + x, y, width: own };
    x += own + CHIP_GAP;
    return chip;
  });
}

const LONGEST_NOTE = 16;

/** What decides which partition handles something, as far as it fits. */
export function noteOf({ key, together }: CardRow): string {
  if (together) return "on all";
  if (key === null || key.startsWith("nothing: ")) return "";
  return key.length > LONGEST_NOTE ? `${key.slice(0, LONGEST_NOTE - 1)}…` : key;
}

/** Of the names on a line. */
export function measureLabel(messages: readonly Message[]): Size {
  return {
    width: Math.max(...messages.map(({ name }) => textWidth(name, SMALL_TEXT))) + ICON + 2 * LABEL_PADDING,
    height: messages.length * LABEL_ROW + 4,
  };
}
