/** A notary with one sequence of numbers for the deeds of all parcels. The signatures are omitted. */
import { On, Role, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract recorded(m: { id: string; number: number }): void;
}

@Role()
export class Notary {
  private latest = 0;

  @On() record(m: { id: string; parcel: string }, from: Ref<Client>): void {
    this.latest += 1;
    from.recorded({ id: m.id, number: this.latest });
  }
}
