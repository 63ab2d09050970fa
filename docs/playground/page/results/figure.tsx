/** The diagram and the recorded run of `riven viz`, each above the details of its selection. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Details } from "../../../../tools/viz/page/details/details.tsx";
import { isRewritten, Views } from "../../../../tools/viz/page/diagram/views.tsx";
import { selectionIn, type Selection } from "../../../../tools/viz/page/selection.ts";
import { MomentDetails } from "../../../../tools/viz/page/timeline/momentDetails.tsx";
import { RunView } from "../../../../tools/viz/page/timeline/runView.tsx";
import type { Picture } from "../../../../tools/viz/picture/picture.ts";
import type { Recording } from "../../../../tools/viz/run/recording.ts";
import type { Drawing } from "../../engine/api.ts";

export function Figure({ picture, layouts }: Drawing): JSX.Element {
  const [selection, followLink] = useSelection();
  const isApplied = picture.problems.length === 0 && isRewritten(picture);
  const isSelected = selection.kind !== "nothing";
  return (
    <div onClick={followLink}>
      <div class="canvas" tabIndex={0} role="region" aria-label="Diagram">
        <Views picture={picture} layouts={layouts} shown={isApplied ? "both" : "before"} selection={selection} />
      </div>
      {(isSelected || isApplied) && (
        <aside class={`details ${isSelected ? "pinned" : ""}`} aria-label="Details">
          <Details picture={picture} selection={selection} />
        </aside>
      )}
    </div>
  );
}

/** Opens a counterexample at its end, where the failure is. */
export function Run({
  picture,
  recording,
}: {
  readonly picture: Picture | undefined;
  readonly recording: Recording;
}): JSX.Element {
  const [moment, setMoment] = useState(recording.run.rows.length - 1);
  const [selection, followLink] = useSelection();
  return (
    <div onClick={followLink}>
      <div class="canvas" role="region" aria-label="Counterexample">
        <RunView recording={recording} moment={moment} onChoose={setMoment} />
      </div>
      {picture !== undefined && (
        <aside class="details" aria-label="Details" aria-live="polite">
          {selection.kind === "nothing" ? (
            <MomentDetails picture={picture} recording={recording} moment={moment} />
          ) : (
            <Details picture={picture} selection={selection} />
          )}
        </aside>
      )}
    </div>
  );
}

/** Follows the viewer's links without changing the address, which holds the code here. */
function useSelection(): readonly [Selection, (click: MouseEvent) => void] {
  const [selection, select] = useState<Selection>({ kind: "nothing" });
  const followLink = (click: MouseEvent): void => {
    const link = click.target instanceof Element ? click.target.closest('a[href^="#"]') : null;
    if (link === null) return;
    click.preventDefault();
    // The details are about to cover the lower part of the diagram.
    if (link instanceof SVGElement) requestAnimationFrame(() => link.scrollIntoView({ block: "nearest" }));
    select(selectionIn(link.getAttribute("href") ?? ""));
  };
  return [selection, followLink];
}
