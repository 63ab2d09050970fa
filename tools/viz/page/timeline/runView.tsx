/** Shows a recorded run with controls for stepping through it. */
import type { JSX } from "preact";
import type { Recording } from "../../run/recording.ts";
import { Timeline } from "./timeline.tsx";

interface RunViewProps {
  readonly recording: Recording;
  readonly moment: number;
  readonly onChoose: (moment: number) => void;
}

export function RunView({ recording, moment, onChoose }: RunViewProps): JSX.Element {
  const { run, original, title } = recording;
  const last = run.rows.length - 1;
  /** The number identifies the same activation in the original run. */
  const number = run.rows[moment]?.number;
  const counterpart = original?.rows.findIndex((row) => number !== undefined && row.number === number);
  return (
    <div class="run">
      <div class="steps-through">
        <button
          type="button"
          aria-label="Previous"
          title="Shortcut: ←"
          disabled={moment <= 0}
          onClick={() => onChoose(moment - 1)}
        >
          ‹
        </button>
        <button
          type="button"
          aria-label="Next"
          title="Shortcut: →"
          disabled={moment >= last}
          onClick={() => onChoose(moment + 1)}
        >
          ›
        </button>
        <input
          type="range"
          aria-label="Event"
          min="0"
          max={last}
          value={moment}
          onInput={({ currentTarget }) => onChoose(Number(currentTarget.value))}
        />
        <output>
          {moment + 1} of {last + 1}
        </output>
        <small>{title}</small>
      </div>
      <Timeline panel={run} current={moment} onChoose={onChoose} />
      <Remarks remarks={run.remarks} />
      {original !== null && (
        <>
          {original.rows.length === 0 ? (
            <h2>{original.heading}</h2>
          ) : (
            <Timeline
              panel={original}
              current={counterpart === undefined || counterpart < 0 ? undefined : counterpart}
              onChoose={(row) => {
                const same = run.rows.findIndex((one) => one.number === original.rows[row]?.number);
                if (same >= 0) onChoose(same);
              }}
            />
          )}
          <Remarks remarks={original.remarks} />
        </>
      )}
    </div>
  );
}

function Remarks({ remarks }: Pick<Recording["run"], "remarks">): JSX.Element {
  return (
    <>
      {remarks.map(({ text, mark }) => (
        <p key={text} class={`remark ${mark === undefined ? "dim" : ""}`}>
          {text}
        </p>
      ))}
    </>
  );
}
