/** Draws a field name on the card that stores the field. */
import type { JSX } from "preact";
import type { Chip } from "../../layout/measures.ts";
import type { OnCard } from "./cardFrame.tsx";
import { Target } from "./target.tsx";

interface StateNameProps extends OnCard {
  readonly role: string;
  readonly chip: Chip;
}

export function StateName({
  role,
  chip: { field, x, y, width },
  place,
  ...target
}: StateNameProps): JSX.Element | null {
  if (place === undefined) return null;
  const at = { x: place.x + x, y: place.y + y };
  return (
    <Target of={{ kind: "field", id: `${role}.${field}` }} name={`state ${field}`} at={at} {...target}>
      <rect class="hit" x="-3" y="-1" width={width + 6} height="16" rx="4" />
      <text class="small dim" y="11">
        {field}
      </text>
    </Target>
  );
}
