/** Computes sizes without a browser. Names use a monospaced font, and common ones are at most about 0.6 em wide. */
import type { CardRow, FieldPicture, Message } from "../picture/picture.ts";
import type { SceneCard } from "./scene.ts";

export const TEXT = 12;
export const SMALL_TEXT = 11;
export const ROW = 20;
export const HEADER = 32;
export const PADDING = 12;
/** The height of one message name in a line's label. */
export const LABEL_ROW = 17;
/** The width of the icon or arrowhead before a name. */
export const ICON = 15;
const LABEL_PADDING = 7;
const CHIP_ROW = 17;
const CHIP_GAP = 9;
const MIN_WIDTH = 120;
/** The offset of the lowest card in the stack that represents partitions. */
export const STACK = 6;
/** The width at which field names wrap. */
const CHIPS_WIDTH = 190;
const BADGE = 34;

export interface Size {
  readonly width: number;
  readonly height: number;
}

export function textWidth(text: string, size = TEXT): number {
  return Math.ceil(text.length * size * 0.602);
}

/** The position of a field name, relative to the corner of its card. */
export interface Chip {
  readonly field: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

export interface CardMeasures extends Size {
  /** The size including the stacked cards behind it. */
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
    MIN_WIDTH - 2 * PADDING,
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

/** Returns a row's partition key, truncated to fit. */
export function noteOf({ key, replicated }: CardRow): string {
  if (replicated) return "on all";
  if (key === null || key.startsWith("no key ")) return "";
  return key.length > LONGEST_NOTE ? `${key.slice(0, LONGEST_NOTE - 1)}…` : key;
}

export function measureLabel(messages: readonly Message[]): Size {
  return {
    width: Math.max(...messages.map(({ name }) => textWidth(name, SMALL_TEXT))) + ICON + 2 * LABEL_PADDING,
    height: messages.length * LABEL_ROW + 4,
  };
}
