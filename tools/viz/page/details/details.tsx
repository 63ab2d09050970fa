/** Shows the details of the selection, or the overview if nothing is selected. */
import type { JSX } from "preact";
import type { Picture } from "../../picture/picture.ts";
import type { Selection } from "../selection.ts";
import { CardDetails } from "./cardDetails.tsx";
import { FieldDetails } from "./fieldDetails.tsx";
import { HandlerDetails } from "./handlerDetails.tsx";
import { MessageDetails } from "./messageDetails.tsx";
import { Overview } from "./overview.tsx";
import { RoleDetails } from "./roleDetails.tsx";

export function Details({
  picture,
  selection,
}: {
  readonly picture: Picture;
  readonly selection: Selection;
}): JSX.Element {
  return find(picture, selection) ?? <Overview picture={picture} />;
}

/** Returns undefined if the selection does not exist, as happens with a stale link. */
function find(picture: Picture, selection: Selection): JSX.Element | undefined {
  if (selection.kind === "nothing" || selection.kind === "moment") return undefined;
  const [roleName = "", name = ""] = selection.id.split(".");
  const role = picture.roles.find((one) => one.name === roleName);
  switch (selection.kind) {
    case "card": {
      if (role !== undefined && name === "") return <RoleDetails picture={picture} role={role} />;
      const card = picture.cards.find(({ id }) => id === selection.id);
      return card && <CardDetails picture={picture} card={card} />;
    }
    case "handler": {
      const handler = role?.handlers.find((one) => one.name === name);
      return handler && <HandlerDetails picture={picture} role={roleName} handler={handler} />;
    }
    case "field": {
      const field = role?.fields.find((one) => one.name === name);
      return field && <FieldDetails picture={picture} role={roleName} field={field} />;
    }
    case "message": {
      const message = picture.messages[Number(selection.id)];
      return message && <MessageDetails message={message} />;
    }
  }
}
