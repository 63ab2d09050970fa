/** One notary, and clients that submit a deed for one parcel after another. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Client, Notary } from "./protocol.ts";

class Submitter extends Client {
  private readonly self = self();
  private readonly notary = peer(() => Notary);

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.notary.record({ id, parcel: `parcel-${String(n)}` });
    return id;
  }

  recorded(m: { id: string }): string {
    return m.id;
  }
}

export default system({
  name: "global-numbers",
  roles: [instances(Notary, ["notary"])],
  clients: { driver: Submitter },
});
