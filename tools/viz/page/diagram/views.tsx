/** Draws a protocol before its rewrite, after it, or both, with a legend. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Layout, Layouts } from "../../layout/layout.ts";
import type { View } from "../../layout/scene.ts";
import type { Picture } from "../../picture/picture.ts";
import { Legend } from "../legend.tsx";
import type { Selection } from "../selection.ts";
import { Diagram } from "./diagram.tsx";

export interface Drawing {
  readonly picture: Picture;
  readonly layouts: Layouts;
}

interface ViewsProps extends Drawing {
  readonly shown: View | "both";
  readonly selection: Selection;
}

/** A diagram wraps or scrolls instead of shrinking below both of these, where it would be illegible. */
const MIN_SCALE = 0.7;
const MIN_WIDTH = 720;

export function Views({ picture, layouts, shown, selection }: ViewsProps): JSX.Element {
  const [pointed, setPointed] = useState<Selection>({ kind: "nothing" });
  const views: readonly View[] = shown === "both" ? ["before", "after"] : [shown];
  return (
    <>
      <div class={`views ${shown}`}>
        {views.map((view, index) => (
          <figure key={index} style={sizeOf(layouts[view])}>
            {shown === "both" && <figcaption>{view === "before" ? "As written" : "Rewritten"}</figcaption>}
            <Diagram
              picture={picture}
              layout={layouts[view]}
              view={view}
              selection={pointed.kind === "nothing" ? selection : pointed}
              onPoint={setPointed}
            />
          </figure>
        ))}
      </div>
      <Legend picture={picture} />
    </>
  );
}

function sizeOf({ width }: Layout): { readonly flex: string; readonly maxWidth: string } {
  const least = Math.min(width * MIN_SCALE, MIN_WIDTH);
  return { flex: `${String(width)} 0 ${String(least)}px`, maxWidth: `${String(width)}px` };
}

export function isRewritten({ cards }: Picture): boolean {
  return cards.some(({ proofs }) => proofs.length > 0);
}
