/** A message: from where to where, and how it finds its way. */
import type { JSX } from "preact";
import type { Message } from "../../picture/picture.ts";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./parts.tsx";

export function MessageDetails({ message }: { readonly message: Message }): JSX.Element {
  const { name, from, to, key, kind, channel, senders, receiver, when } = message;
  const role = from.split(".")[0] ?? from;
  return (
    <article>
      <Heading of={role} name={name}>
        {kind === "internal"
          ? `Between the parts of one ${role}; it exists because of the rewrite.`
          : when === "before"
            ? "As written. After the rewrite it goes another way."
            : when === "after"
              ? "After the rewrite. As written it goes another way."
              : "The same way before and after."}
      </Heading>
      <dl class="facts">
        <dt>From</dt>
        <dd>
          <a href={hrefOf({ kind: "card", id: from })}>{from}</a>
        </dd>
        <dt>To</dt>
        <dd>
          <a href={hrefOf({ kind: "card", id: to })}>{to}</a>
        </dd>
        {key !== null && (
          <>
            <dt>Routed by</dt>
            <dd>
              <code>{key}</code>
            </dd>
          </>
        )}
        {channel !== null && (
          <>
            <dt>Channel</dt>
            <dd>{PROMISES[channel] ?? channel}</dd>
          </>
        )}
      </dl>
      <section>
        <h3>Sent by</h3>
        <Names
          names={senders.map((id) => ({
            name: id,
            href: id.includes(".") ? hrefOf({ kind: "handler", id }) : undefined,
          }))}
        />
      </section>
      <section>
        <h3>{kind === "internal" ? "Part of" : "Handled by"}</h3>
        <Names names={[{ name: receiver, href: hrefOf({ kind: "handler", id: receiver }) }]} />
      </section>
    </article>
  );
}

const PROMISES: { readonly [channel: string]: string } = {
  once: "At most once, in any order.",
  repeatable: "At least once while both ends live, in any order: what it does may be done twice.",
  ordered: "Exactly once, in the order in which it was sent.",
  acknowledged: "Exactly once and in order; nothing else leaves the sender before it has been applied.",
  "to all partitions": "To every partition; they stand still until all have it.",
};
