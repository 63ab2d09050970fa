/** The frame of the page: the site's header, the menu of examples and the open protocol. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Prose } from "../../../tools/viz/page/prose.tsx";
import { ThemeSwitch } from "../../../tools/viz/page/theme.tsx";
import { SECTIONS } from "../../.vitepress/sections.ts";
import type { Engine } from "../engine/api.ts";
import { NoticeBar, type Notice } from "./notice.tsx";
import { drafts } from "./session/drafts.ts";
import type { Example } from "./session/example.ts";
import { useSession, type Session } from "./session/useSession.ts";
import { Workbench } from "./workbench.tsx";

interface AppProps {
  readonly engine: Engine;
  /** The first one opens by default. */
  readonly examples: readonly [Example, ...Example[]];
}

export function App({ engine, examples }: AppProps): JSX.Element {
  const [notice, notify] = useState<Notice>();
  const session = useSession(examples, notify);
  const { opened } = session;
  const example = opened?.example;
  return (
    <div class="app">
      <header class="top">
        <h1>
          <a href="../">Riven</a> <span class="of">Playground</span>
        </h1>
        <nav aria-label="Documentation">
          {SECTIONS.map(({ text, link }) => (
            <a key={link} href={`..${link}`}>
              {text}
            </a>
          ))}
        </nav>
        <ThemeSwitch />
      </header>
      <section class="toolbar" aria-label="Examples and sharing">
        <ExampleMenu examples={examples} session={session} />
        <p>
          <Prose
            text={example?.about ?? "Riven checks the code as you type, in your browser. Nothing runs until you click."}
          />{" "}
          {example?.next !== undefined && <a href={`#example=${example.next.id}`}>{example.next.text}</a>}
        </p>
        <button type="button" class="button" onClick={() => void session.copyLink()}>
          Copy link
        </button>
      </section>
      {opened !== undefined && (
        <Workbench key={opened.visit} engine={engine} initial={opened.files} onEdit={session.edit} notify={notify} />
      )}
      <NoticeBar notice={notice} notify={notify} />
    </div>
  );
}

function ExampleMenu({ examples, session }: Pick<AppProps, "examples"> & { readonly session: Session }): JSX.Element {
  const { draft, example } = session.opened ?? {};
  const current = String(draft ?? example?.id ?? "");
  const isListed = draft !== undefined || example?.group !== undefined;
  const groups = new Set(examples.flatMap(({ group }) => group ?? []));
  const choose = (id: string): void =>
    drafts.has(Number(id)) ? session.openDraft(Number(id)) : session.openExample(id);
  return (
    <select aria-label="Example" value={current} onChange={({ currentTarget }) => choose(currentTarget.value)}>
      {!isListed && <option value={current}>{example?.title ?? "Shared code"}</option>}
      {drafts.size > 0 && (
        <optgroup label="Your edits in this tab">
          {[...drafts].map(([id, { title }]) => (
            <option key={id} value={id}>
              Edited {new Date(id).toLocaleTimeString([], { timeStyle: "short" })}: {title}
            </option>
          ))}
        </optgroup>
      )}
      {[...groups].map((group) => (
        <optgroup key={group} label={group}>
          {examples
            .filter((one) => one.group === group)
            .map(({ id, title }) => (
              <option key={id} value={id}>
                {title}
              </option>
            ))}
        </optgroup>
      ))}
    </select>
  );
}
