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

/** A diagram wraps or scrolls instead of shrinking further. At this scale, the smallest labels have 10 pixels. */
const MIN_SCALE = 10 / 11;
/** A diagram above this width is likely to scroll, so the reader can choose to shrink it. */
const WIDE = 720;

export function Views({ picture, layouts, shown, selection }: ViewsProps): JSX.Element {
  const [pointed, setPointed] = useState<Selection>({ kind: "nothing" });
  const [isFitted, setFitted] = useState(false);
  const views: readonly View[] = shown === "both" ? ["before", "after"] : [shown];
  return (
    <>
      <div class="above-views">
        <Legend picture={picture} />
        {views.some((view) => layouts[view].width > WIDE) && (
          <button type="button" onClick={() => setFitted(!isFitted)}>
            {isFitted ? "Enlarge" : "Fit to width"}
          </button>
        )}
      </div>
      <div class={`views ${shown} ${isFitted ? "fitted" : ""}`}>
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
    </>
  );
}

function sizeOf({ width }: Layout): {
  readonly flexGrow: number;
  readonly flexBasis: string;
  readonly maxWidth: string;
} {
  return { flexGrow: width, flexBasis: `${String(width * MIN_SCALE)}px`, maxWidth: `${String(width)}px` };
}

export function isRewritten({ cards }: Picture): boolean {
  return cards.some(({ proofs }) => proofs.length > 0);
}
