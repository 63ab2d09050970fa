/** Something on the diagram that can be asked about: a link, so that keyboards and screen readers find it. */
import type { ComponentChildren, JSX } from "preact";
import { hrefOf, type Selection } from "../selection.ts";
import type { DiagramProps } from "./diagram.tsx";

export type Targeting = Pick<DiagramProps, "onPoint" | "selection">;

interface TargetProps extends Targeting {
  readonly of: Selection;
  /** For who does not see it. */
  readonly name: string;
  readonly at?: { readonly x: number; readonly y: number } | undefined;
  readonly far?: boolean | undefined;
  readonly children: ComponentChildren;
}

export function Target({ of, name, at, far, selection, onPoint, children }: TargetProps): JSX.Element {
  const transform = at && `translate(${String(at.x)},${String(at.y)})`;
  if (onPoint === undefined) return <g transform={transform}>{children}</g>;
  const isSelected = hrefOf(of) === hrefOf(selection);
  return (
    <g class={`target ${isSelected ? "selected" : ""} ${far === true ? "far" : ""}`} transform={transform}>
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
