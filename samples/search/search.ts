/** Full-text search, with one index for each workspace. Riven divides the workspaces without reading MiniSearch. */
import MiniSearch from "minisearch";
import { Ask, Service } from "riven";

export interface Document {
  readonly id: string;
  readonly title: string;
  readonly text: string;
}

export interface Hit {
  readonly id: string;
  readonly score: number;
}

export interface Stats {
  readonly workspaces: number;
  readonly documents: number;
}

export class DuplicateDocument extends Error {}

const MAX_HITS = 10;
/** A fuzzy search accepts a word in which this share of the letters differs. */
const FUZZINESS = 0.2;

@Service({ isolated: ["indexes"] })
export class Search {
  private readonly indexes = new Map<string, MiniSearch<Document>>();
  /** The number of documents in each workspace. A method may use only one index, so `stats` cannot ask them all. */
  private readonly sizes = new Map<string, number>();

  @Ask() add(workspace: string, document: Document): void {
    const index = this.indexes.get(workspace) ?? new MiniSearch<Document>({ fields: ["title", "text"] });
    this.indexes.set(workspace, index);
    if (index.has(document.id)) throw new DuplicateDocument(`The document ${document.id} exists.`);
    index.add(document);
    this.sizes.set(workspace, (this.sizes.get(workspace) ?? 0) + 1);
  }

  /** Lists the best matches first. */
  @Ask() search(workspace: string, query: string, fuzzy: boolean): Hit[] {
    const results = this.indexes.get(workspace)?.search(query, { fuzzy: fuzzy ? FUZZINESS : false }) ?? [];
    return results.slice(0, MAX_HITS).map(({ id, score }) => ({ id: String(id), score }));
  }

  @Ask() stats(): Stats {
    let documents = 0;
    for (const size of this.sizes.values()) documents += size;
    return { workspaces: this.sizes.size, documents };
  }
}
