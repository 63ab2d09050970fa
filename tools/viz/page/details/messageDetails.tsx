/** Shows a message's endpoints, routing key and delivery guarantee. */
import type { JSX } from "preact";
import type { Message } from "../../picture/picture.ts";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./elements.tsx";

export function MessageDetails({ message }: { readonly message: Message }): JSX.Element {
  const { name, from, to, key, kind, channel, senders, receiver, when } = message;
  const role = from.split(".")[0] ?? from;
  return (
    <article>
      <Heading of={role} name={name}>
        {kind === "internal"
          ? `The rewrite introduces this message between the components of one ${role}.`
          : when === "before"
            ? "The original route, which the rewrite changes."
            : when === "after"
              ? "The rewritten route, which differs from the original."
              : "The rewrite does not change this route."}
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
            <dd>{GUARANTEES[channel] ?? channel}</dd>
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
        <h3>{kind === "internal" ? "Runs code of" : "Handled by"}</h3>
        <Names names={[{ name: receiver, href: hrefOf({ kind: "handler", id: receiver }) }]} />
      </section>
    </article>
  );
}

const GUARANTEES: { readonly [channel: string]: string } = {
  once: "At most once, in any order.",
  reliable: "Exactly once. The receiver does not rely on the order.",
  ordered: "Exactly once, in send order.",
  acknowledged: "Exactly once and in order. The sender holds its other output until the message has been applied.",
  "to all partitions": "To every partition. The partitions wait at a barrier until all have received it.",
};
