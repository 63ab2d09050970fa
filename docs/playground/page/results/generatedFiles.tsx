import { EditorState } from "@codemirror/state";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { Tabs } from "../../../../tools/viz/page/tabs.tsx";
import type { Generated } from "../../engine/api.ts";
import { CodeView, createView } from "../editor/codeView.tsx";

/** Tests for a name such as `leader.collector.ts`. Even without a plan, a build writes an index and a schema. */
export function isComponent({ path }: Generated["files"][number]): boolean {
  return /\..+\.ts$/.test(path);
}

/** Shows the files that `riven build` would write. */
export function GeneratedFiles({ files }: Pick<Generated, "files">): JSX.Element {
  const [chosen, choose] = useState<string>();
  const file = files.find(({ path }) => path === chosen) ?? files.find(isComponent) ?? files[0];
  const view = useMemo(
    () => file && createView(file.path, file.text, EditorState.readOnly.of(true)),
    [file?.path, file?.text],
  );
  useLayoutEffect(() => () => view?.destroy(), [view]);
  if (file === undefined || view === undefined)
    return <p class="empty">Riven generates code only when it has found no error.</p>;
  const tabs = files.map(({ path }) => ({ tab: path, name: path.replace(/^rewritten\//, "") }));
  return (
    <>
      <Tabs label="Generated file" tabs={tabs} current={file.path} onChoose={choose} />
      <CodeView view={view} />
    </>
  );
}
