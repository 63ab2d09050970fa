/** The fields of generated components, covering each form that the monotonicity analysis recognises. */

export interface Field {
  readonly type: string;
  /** The source text of the initializer. */
  readonly initial: string;
}

export const FIELDS: { readonly [name: string]: Field } = {
  votes: { type: "Map<string, Set<string>>", initial: "new Map()" },
  done: { type: "Set<string>", initial: "new Set()" },
  over: { type: "Set<string>", initial: "new Set()" },
  ready: { type: "Set<string>", initial: "new Set()" },
  seen: { type: "Set<string>", initial: "new Set()" },
  high: { type: "number", initial: "0" },
  opt: { type: "number | undefined", initial: "undefined" },
  text: { type: "string", initial: "''" },
  highs: { type: "Map<string, number>", initial: "new Map()" },
  flags: { type: "Map<string, boolean>", initial: "new Map()" },
  rec: { type: "{ [k: string]: boolean }", initial: "{}" },
  entries: {
    type: "Map<string, { votes: Set<string>; open: boolean; n: number; st: 'a' | 'b' | 'c' }>",
    initial: "new Map()",
  },
  names: { type: "Map<string, string>", initial: "new Map()" },
  lists: { type: "Map<string, string[]>", initial: "new Map()" },
  flag: { type: "boolean", initial: "false" },
  off: { type: "boolean", initial: "true" },
  state: { type: "'idle' | 'busy' | 'gone'", initial: "'idle'" },
  count: { type: "number", initial: "0" },
  counts: { type: "Map<string, number>", initial: "new Map()" },
  ballot: { type: "{ n: number; id: string }", initial: "{ n: 0, id: '' }" },
  pair: { type: "[number, string]", initial: "[0, '']" },
  ballots: { type: "Map<string, { n: number; id: string }>", initial: "new Map()" },
  nested: { type: "Map<string, Map<string, Set<string>>>", initial: "new Map()" },
  maybes: { type: "Map<string, number | null | undefined>", initial: "new Map()" },
  unset: { type: "boolean | undefined", initial: "undefined" },
  parts: { type: "{ a?: true; b?: true }", initial: "{}" },
  list: { type: "string[]", initial: "['a', 'b']" },
  todos: { type: "Map<string, { left: string[] }>", initial: "new Map()" },
  debt: { type: "number", initial: "-2" },
  rows: { type: "Map<string, Map<string, number>>", initial: "new Map()" },
  peak: { type: "MaxReg<number>", initial: "new MaxReg(0)" },
  shares: { type: "Counter", initial: "new Counter()" },
  tally: { type: "Tally<string>", initial: "new Tally()" },
};
