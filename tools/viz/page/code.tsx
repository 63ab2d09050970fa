/** Shows source code with line numbers, and marks the lines that the rewrite moves to another component. */
import type { JSX } from "preact";
import { parse } from "sugar-high/core";
import * as typescript from "sugar-high/lang/typescript";
import type { Code } from "../picture/picture.ts";
import type { Mark } from "./palette.ts";

interface MarkedLines {
  readonly from: number;
  readonly to: number;
  readonly mark: Mark;
  /** Shown on the first marked line. */
  readonly note: string;
}

interface CodeBlockProps {
  readonly code: Code;
  readonly marked?: readonly MarkedLines[];
}

export function CodeBlock({ code, marked = [] }: CodeBlockProps): JSX.Element {
  const { lines } = parse(code.text, typescript);
  return (
    <figure class="code">
      <figcaption>
        {code.file}:{code.line}
      </figcaption>
      <pre>
        {lines.map(({ tokens }, index) => {
          const number = code.line + index;
          const mark = marked.find(({ from, to }) => from <= number && number <= to);
          return (
            <span key={number} class={mark === undefined ? "row" : `row moved ${mark.mark}`}>
              {mark?.from === number && <span class="note">{mark.note}</span>}
              <span class="number">{number}</span>
              <span class="text">
                {tokens.map(({ type, value }) => (type === "break" ? null : <span class={type}>{value}</span>))}
              </span>
            </span>
          );
        })}
      </pre>
    </figure>
  );
}
