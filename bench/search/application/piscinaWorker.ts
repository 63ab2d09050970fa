import { Search, type Document, type Hit, type Stats } from "../../../samples/search/search.ts";

export type Task =
  | { readonly method: "add"; readonly workspace: string; readonly document: Document }
  | { readonly method: "search"; readonly workspace: string; readonly query: string; readonly fuzzy: boolean }
  | { readonly method: "stats" };

const search = new Search();

export default function run(task: Task): Hit[] | Stats | undefined {
  switch (task.method) {
    case "add":
      search.add(task.workspace, task.document);
      return undefined;
    case "search":
      return search.search(task.workspace, task.query, task.fuzzy);
    case "stats":
      return search.stats();
  }
}
