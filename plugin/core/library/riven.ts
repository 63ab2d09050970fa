import type { Row } from "./row.ts";

export const RIVEN_ROWS: ReadonlyMap<string, Row> = new Map();
