/** The notary system: one notary, three witnesses, and clients that submit one deed after another. */
import { peer, self } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { Client, deedText, Notary, type Deed } from "./protocol.ts";
import { publicKeyOf, sign } from "./signatures.ts";

/** In production, the notary and each witness would read their own secret from a secret store. */
const NOTARY_SECRET = "the notary's secret";
const WITNESS_SECRETS = ["Ann's secret", "Bob's secret", "Cy's secret"];

const PARCELS = 200;

const signedDeeds = new Map<string, Deed>();

/** Clients reuse signed deeds, because real witnesses would sign on other machines. The notary checks every copy. */
function deedOf(parcel: string): Deed {
  const deed = signedDeeds.get(parcel) ?? signDeed(parcel, "sold");
  signedDeeds.set(parcel, deed);
  return deed;
}

function signDeed(parcel: string, text: string): Deed {
  return { parcel, text, signatures: WITNESS_SECRETS.map((secret) => sign(secret, deedText(parcel, text))) };
}

/** An operation submits a deed. Only a receipt completes it, so a rejection never counts as throughput. */
class Submitter extends Client {
  private readonly self = self();
  private readonly notary = peer(() => Notary);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.notary.record({ id, ...deedOf(`parcel-${String(n % PARCELS)}`) });
    return id;
  }

  recorded(m: { id: string }): string {
    return m.id;
  }

  rejected(): undefined {
    return undefined;
  }
}

function payloads(history: readonly ExternalEvent[], name: string): readonly unknown[] {
  return history.filter(({ message }) => message === name).map(({ payload }) => payload);
}

function areNumbersUnique(history: readonly ExternalEvent[]): boolean {
  const deeds = payloads(history, "record") as readonly { id: string; parcel: string }[];
  const receipts = payloads(history, "recorded") as readonly { id: string; number: number }[];
  const parcels = new Map(deeds.map(({ id, parcel }) => [id, parcel]));
  const entries = receipts.map(({ id, number }) => JSON.stringify([parcels.get(id), number]));
  return new Set(entries).size === entries.length;
}

export default system({
  name: "notary",
  roles: [instances(Notary, ["notary"], NOTARY_SECRET, WITNESS_SECRETS.map(publicKeyOf))],
  clients: { driver: Submitter },
  invariants: [{ name: "no two deeds of a parcel have the same number", holds: areNumbersUnique }],
});
