/** A selectable diagram element. It is a link, so that keyboards and screen readers can reach it. */
import type { ComponentChildren, JSX } from "preact";
import { hrefOf, type Selection } from "../selection.ts";

export interface Targeting {
  /** The element to highlight, together with related elements. */
  readonly selection: Selection;
  /** If omitted, the diagram is static and has no links. */
  readonly onPoint?: ((selection: Selection) => void) | undefined;
}

interface TargetProps extends Targeting {
  readonly of: Selection;
  /** The accessible name. */
  readonly name: string;
  readonly at?: { readonly x: number; readonly y: number } | undefined;
  readonly dimmed?: boolean | undefined;
  readonly children: ComponentChildren;
}

export function Target({ of, name, at, dimmed, selection, onPoint, children }: TargetProps): JSX.Element {
  const transform = at && `translate(${String(at.x)},${String(at.y)})`;
  if (onPoint === undefined) return <g transform={transform}>{children}</g>;
  const isSelected = hrefOf(of) === hrefOf(selection);
  return (
    <g class={`target ${isSelected ? "selected" : ""} ${dimmed === true ? "dimmed" : ""}`} transform={transform}>
      <a
        href={hrefOf(of)}
        aria-label={name}
        aria-current={isSelected ? "true" : undefined}
        onMouseEnter={() => onPoint(of)}
        onMouseLeave={() => onPoint({ kind: "nothing" })}
      >
        {children}
      </a>
    </g>
  );
}
