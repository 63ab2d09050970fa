/** The page: the diagram on the left, and details of the selection on the right. */
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { View } from "../layout/scene.ts";
import { Details } from "./details/details.tsx";
import { isRewritten, Views, type Drawing } from "./diagram/views.tsx";
import { SearchResults } from "./search.tsx";
import { hrefOf, selectionIn, type Selection } from "./selection.ts";
import { Tabs } from "./tabs.tsx";
import { ThemeSwitch } from "./theme.tsx";
import { MomentDetails } from "./timeline/momentDetails.tsx";
import { RunView } from "./timeline/runView.tsx";

type Tab = View | "both" | "run";

const TABS: readonly { readonly tab: Tab; readonly name: string; readonly key: string }[] = [
  { tab: "before", name: "As written", key: "1" },
  { tab: "after", name: "Rewritten", key: "2" },
  { tab: "both", name: "Both", key: "3" },
  { tab: "run", name: "Run", key: "4" },
];

/** The maximum combined width at which both views fit on most screens. */
const SIDE_BY_SIDE = 900;

export function App({ picture, layouts }: Drawing): JSX.Element {
  const [tab, setTab] = useState<Tab>(() => firstTab({ picture, layouts }));
  const [selection, setSelection] = useState<Selection>(() => selectionIn(location.hash));
  const [chosen, setMoment] = useState(() => (selection.kind === "moment" ? Number(selection.id) : 0));
  const [search, setSearch] = useState("");
  const searchField = useRef<HTMLInputElement>(null);
  const details = useRef<HTMLElement>(null);

  const { run } = picture;
  const tabs = TABS.filter((one) => one.tab !== "run" || run !== null);
  const clamp = (index: number): number => Math.min(Math.max(index, 0), (run?.run.rows.length ?? 1) - 1);
  const moment = clamp(chosen); // The link may refer to another run.
  const stepTo = (index: number): void => {
    const next = clamp(index);
    const at = { kind: "moment", id: String(next) } as const;
    setMoment(next);
    setSelection(at);
    // Steps should not fill the browser history.
    history.replaceState(null, "", hrefOf(at));
  };

  useEffect(() => {
    const follow = (): void => {
      const selected = selectionIn(location.hash);
      setSelection(selected);
      if (selected.kind === "moment") setMoment(Number(selected.id));
      setSearch("");
      details.current?.scrollTo({ top: 0 });
    };
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);

  // Registers the listener before the first paint, so that no key press is lost.
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (event.key === "Escape") {
        setSearch("");
        location.hash = "";
        searchField.current?.blur();
      }
      if (event.target instanceof HTMLInputElement) return;
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (tab === "run" && step !== undefined) {
        event.preventDefault();
        stepTo(moment + step);
      }
      const pressed = tabs.find(({ key }) => key === event.key);
      if (pressed !== undefined) setTab(pressed.tab);
      if (event.key === "/") {
        event.preventDefault();
        searchField.current?.focus();
      }
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  });

  return (
    <div class="app">
      <header class="top">
        <h1>{picture.name}</h1>
        <Tabs label="View" tabs={tabs} current={tab} onChoose={setTab} />
        <input
          ref={searchField}
          type="search"
          placeholder="Search  /"
          aria-label="Search"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
        <ThemeSwitch />
      </header>
      <main>
        <div class="canvas" tabIndex={0} role="region" aria-label="Diagram">
          {tab === "run" && run !== null && <RunView recording={run} moment={moment} onChoose={stepTo} />}
          {tab !== "run" && <Views picture={picture} layouts={layouts} shown={tab} selection={selection} />}
        </div>
        <aside ref={details} class="details" aria-live="polite">
          {search !== "" ? (
            <SearchResults picture={picture} text={search} />
          ) : tab === "run" && run !== null && (selection.kind === "nothing" || selection.kind === "moment") ? (
            <MomentDetails picture={picture} recording={run} moment={moment} />
          ) : (
            <Details picture={picture} selection={selection} />
          )}
        </aside>
      </main>
    </div>
  );
}

function firstTab({ picture, layouts: { before, after } }: Drawing): Tab {
  if (picture.run !== null) return "run";
  if (!isRewritten(picture)) return "before";
  return before.width + after.width <= SIDE_BY_SIDE ? "both" : "after";
}
