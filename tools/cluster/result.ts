/** The outcome of an operator's command, which `riven` and a bundle print as text or as JSON. */
export interface Result {
  readonly text: string;
  readonly result: object | null;
  readonly failed: boolean;
}
