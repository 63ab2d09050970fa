/** Keeps the open files and the browser's history in step. The state of a history entry is the id of its draft. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Files } from "../../engine/api.ts";
import { messageOf, type Notify } from "../notice.tsx";
import { drafts, saveDraft } from "./drafts.ts";
import type { Example } from "./example.ts";
import { decodeFiles, encodeFiles } from "./link.ts";

export interface Opened {
  /** Changes when other files are opened, but not with an edit. */
  readonly visit: number;
  readonly files: Files;
  /** The example from which the files started. */
  readonly example?: Example;
  /** Present once the files have been edited. */
  readonly draft?: number;
}

export interface Session {
  readonly opened: Opened | undefined;
  readonly edit: (files: Files) => void;
  readonly openExample: (id: string) => void;
  readonly openDraft: (id: number) => void;
  readonly copyLink: () => Promise<void>;
}

/** Browsers limit how often a page may change its address. */
const ADDRESS_DELAY_MS = 400;

export function useSession(examples: readonly [Example, ...Example[]], notify: Notify): Session {
  const [opened, setOpened] = useState<Opened>();
  // A fix edits several files before the next render.
  const latest = useRef(opened);
  const visits = useRef(0);
  const show = (next: Opened): void => {
    latest.current = next;
    setOpened(next);
  };

  const follow = async (): Promise<void> => {
    const visit = ++visits.current;
    notify(undefined);
    try {
      const found = await readEntry(examples);
      if (visit === visits.current) show({ ...found, visit });
    } catch (error) {
      if (visit !== visits.current) return;
      notify({ isError: true, text: `This link cannot be opened: ${messageOf(error)}.` });
      if (latest.current === undefined) show({ visit, example: examples[0], files: examples[0].files });
    }
  };
  const navigate = (draft: number | null, fragment: string): void => {
    history.pushState(draft, "", fragment);
    void follow();
  };
  useLayoutEffect(() => {
    addEventListener("popstate", () => void follow());
    void follow();
  }, []);

  /** Returns false if the address does not hold the files. */
  const writeAddress = async (): Promise<boolean> => {
    const [written, visit] = [latest.current, visits.current];
    if (written === undefined) return false;
    const fragment = await fragmentOf(written).catch((error: unknown) => {
      notify({ isError: true, text: `This protocol does not fit in a link: ${messageOf(error)}.` });
    });
    if (written !== latest.current || visit !== visits.current) return false;
    history.replaceState(written.draft, "", fragment ?? "#");
    return fragment !== undefined;
  };
  useLayoutEffect(() => {
    if (opened?.draft === undefined) return undefined;
    const timer = setTimeout(() => {
      if (history.state === opened.draft) void writeAddress();
    }, ADDRESS_DELAY_MS);
    return () => clearTimeout(timer);
  }, [opened]);

  return {
    opened,
    openExample: (id) => navigate(null, `#example=${id}`),
    openDraft: (id) => navigate(id, "#"),
    edit: (files) => {
      if (latest.current === undefined) return;
      const { example, draft = Date.now() } = latest.current;
      saveDraft(draft, { title: drafts.get(draft)?.title ?? example?.title ?? "Shared code", files });
      if (history.state !== draft) history.pushState(draft, "");
      show({ ...latest.current, files, draft });
    },
    copyLink: async () => {
      if (!(await writeAddress())) return;
      try {
        await navigator.clipboard.writeText(location.href);
        notify({ text: "Copied a link to this code." });
      } catch {
        notify({ isError: true, text: "The clipboard is unavailable. Copy the link from the address bar." });
      }
    },
  };
}

async function readEntry(examples: readonly [Example, ...Example[]]): Promise<Omit<Opened, "visit">> {
  const id = Number(history.state);
  const draft = drafts.get(id);
  if (draft !== undefined) return { draft: id, files: draft.files };
  const fragment = new URLSearchParams(location.hash.slice(1));
  const code = fragment.get("code");
  if (code !== null) return { files: await decodeFiles(code) };
  const example = location.hash === "" ? examples[0] : examples.find((one) => one.id === fragment.get("example"));
  if (example === undefined) throw new Error("it names no known example");
  return { example, files: example.files };
}

async function fragmentOf({ files, example, draft }: Opened): Promise<string> {
  return example !== undefined && draft === undefined ? `#example=${example.id}` : `#code=${await encodeFiles(files)}`;
}
