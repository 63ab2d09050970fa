/** Shows the predicted load of each component, and the speedup against the number of machines. */
import type { JSX } from "preact";
import type { Forecast } from "../../picture/picture.ts";
import { hrefOf } from "../selection.ts";

const PLOT = { width: 390, height: 170, left: 34, right: 12, top: 10, bottom: 32 };

export function ForecastSection({ forecast }: { readonly forecast: Forecast }): JSX.Element {
  const { shown, curve } = forecast;
  return (
    <section class="forecast">
      <h2>Predicted load</h2>
      {shown === null ? (
        <p class="dim">
          The plan has changed. Run <code>riven plan</code> to price it.
        </p>
      ) : (
        <>
          <p class="dim">
            Speedup {shown.speedup.toFixed(1)} ({shown.range[0].toFixed(1)} to {shown.range[1].toFixed(1)}) on{" "}
            {shown.machines} machines. The bars show the CPU time per command of each component's busiest partition.
          </p>
          <ul class="loads">
            {shown.components.map(({ role, name, load, microseconds }, index) => (
              <li key={`${role}.${name}`} class={index === shown.bottleneck ? "bottleneck" : ""}>
                <a href={hrefOf({ kind: "card", id: `${role}.${name}` })}>
                  <span class="of">{role}</span> {name}
                </a>
                <span class="track">
                  <span style={{ width: `${String(Math.round(load * 100))}%` }} />
                </span>
                <small>{microseconds.toFixed(1)} µs</small>
              </li>
            ))}
          </ul>
        </>
      )}
      {curve.length > 1 && <Curve forecast={forecast} />}
    </section>
  );
}

function Curve({ forecast: { curve, shown } }: { readonly forecast: Forecast }): JSX.Element {
  const { width, height, left, right, top, bottom } = PLOT;
  const points = [...curve, ...(shown === null ? [] : [shown])];
  const mostMachines = Math.ceil(Math.max(...points.map(({ machines }) => machines)) * 1.1);
  const mostSpeedup = Math.ceil(Math.max(...points.map(({ speedup }) => speedup)));
  const x = (machines: number): number => left + (machines / mostMachines) * (width - left - right);
  const y = (speedup: number): number => height - bottom - (speedup / mostSpeedup) * (height - top - bottom);
  const steps = curve.map(({ machines, speedup }, i) =>
    i === 0 ? `M${String(x(machines))},${String(y(speedup))}` : `H${String(x(machines))}V${String(y(speedup))}`,
  );
  return (
    <figure>
      <svg
        viewBox={`0 0 ${String(width)} ${String(height)}`}
        role="img"
        aria-label="Speedup against the number of machines"
      >
        {ticks(mostSpeedup).map((speedup) => (
          <g key={speedup}>
            <line x1={left} x2={width - right} y1={y(speedup)} y2={y(speedup)} />
            <text x={left - 6} y={y(speedup) + 4} text-anchor="end">
              {speedup}×
            </text>
          </g>
        ))}
        {ticks(mostMachines).map((machines) => (
          <text key={machines} x={x(machines)} y={height - bottom + 15} text-anchor="middle">
            {machines}
          </text>
        ))}
        <text x={x(mostMachines / 2)} y={height - 2} text-anchor="middle">
          machines
        </text>
        <path d={`${steps.join("")}H${String(x(mostMachines))}`} />
        {shown !== null && <circle cx={x(shown.machines)} cy={y(shown.speedup)} r="4" />}
      </svg>
      <figcaption class="dim">
        The speedup of the best plan for each budget.{shown !== null && " The dot is this plan."}
      </figcaption>
    </figure>
  );
}

/** Returns at most seven round numbers from 0 to `most`. */
function ticks(most: number): readonly number[] {
  const step = [1, 2, 5, 10, 20, 50, 100, 200].find((one) => most / one <= 6) ?? 500;
  return Array.from({ length: Math.floor(most / step) + 1 }, (_, i) => i * step);
}
