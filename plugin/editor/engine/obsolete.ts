/** Thrown to cancel an analysis whose sources have changed since it started. */
export class Obsolete extends Error {}
