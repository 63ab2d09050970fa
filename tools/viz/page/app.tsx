/** The page: the diagram on the left, and details of the selection on the right. */
import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Layout, Layouts } from "../layout/layout.ts";
import type { View } from "../layout/scene.ts";
import type { Picture } from "../picture/picture.ts";
import { Details } from "./details/details.tsx";
import { Diagram } from "./diagram/diagram.tsx";
import { Legend } from "./legend.tsx";
import { SearchResults } from "./search.tsx";
import { hrefOf, selectionIn, type Selection } from "./selection.ts";
import { ThemeSwitch } from "./theme.tsx";
import { MomentDetails } from "./timeline/momentDetails.tsx";
import { RunView } from "./timeline/runView.tsx";

export interface PageData {
  readonly picture: Picture;
  readonly layouts: Layouts;
}

type Tab = View | "both" | "run";

const TABS: readonly { readonly tab: Tab; readonly name: string; readonly key: string }[] = [
  { tab: "before", name: "As written", key: "1" },
  { tab: "after", name: "Rewritten", key: "2" },
  { tab: "both", name: "Both", key: "3" },
  { tab: "run", name: "Run", key: "4" },
];

/** The maximum combined width at which both views fit on most screens. */
const SIDE_BY_SIDE = 900;

export function App({ picture, layouts }: PageData): JSX.Element {
  const [tab, setTab] = useState<Tab>(() => firstTab({ picture, layouts }));
  const [selection, setSelection] = useState<Selection>(() => selectionIn(location.hash));
  const [chosen, setMoment] = useState(() => (selection.kind === "moment" ? Number(selection.id) : 0));
  const [pointed, setPointed] = useState<Selection>({ kind: "nothing" });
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

  const highlighted = pointed.kind === "nothing" ? selection : pointed;
  return (
    <div class="app">
      <header class="top">
        <h1>{picture.name}</h1>
        <div class="tabs" role="group" aria-label="View">
          {tabs.map(({ tab: one, name, key }) => (
            <button
              key={one}
              type="button"
              aria-pressed={one === tab}
              title={`Shortcut: ${key}`}
              onClick={() => setTab(one)}
            >
              {name}
            </button>
          ))}
        </div>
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
          <div class={`views ${tab}`}>
            {viewsOf(tab).map((view) => (
              <figure key={tab === "both" ? view : "one"} style={{ minWidth: minWidthOf(layouts[view]) }}>
                {tab === "both" && <figcaption>{view === "before" ? "As written" : "Rewritten"}</figcaption>}
                <Diagram
                  picture={picture}
                  layout={layouts[view]}
                  view={view}
                  selection={highlighted}
                  onPoint={setPointed}
                />
              </figure>
            ))}
          </div>
          {tab !== "run" && <Legend picture={picture} />}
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

/** A diagram scrolls instead of shrinking below this width, where it would be illegible. */
const MIN_WIDTH = 720;

function viewsOf(tab: Tab): readonly View[] {
  return tab === "both" ? ["before", "after"] : tab === "run" ? [] : [tab];
}

function minWidthOf({ width }: Layout): string {
  return `${String(Math.min(width, MIN_WIDTH))}px`;
}

function firstTab({ picture, layouts: { before, after } }: PageData): Tab {
  if (picture.run !== null) return "run";
  if (!picture.cards.some(({ proofs }) => proofs.length > 0)) return "before";
  return before.width + after.width <= SIDE_BY_SIDE ? "both" : "after";
}
