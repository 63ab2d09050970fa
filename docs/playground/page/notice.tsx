/** The messages of the page itself, as opposed to those of the compiler. */
import { Component, type ComponentChildren, type JSX } from "preact";
import { Prose } from "../../../tools/viz/page/prose.tsx";

export interface Notice {
  readonly text: string;
  readonly isError?: true;
  readonly undo?: () => void;
}

export type Notify = (notice: Notice | undefined) => void;

export function NoticeBar({
  notice,
  notify,
}: {
  readonly notice: Notice | undefined;
  readonly notify: Notify;
}): JSX.Element {
  // Screen readers announce the changes of a region that already exists.
  return (
    <div role="alert">
      {notice !== undefined && (
        <div class={`notice ${notice.isError ? "error" : ""}`}>
          <p>
            <Prose text={notice.text} />
          </p>
          {notice.undo !== undefined && (
            <button type="button" class="button" onClick={notice.undo}>
              Undo
            </button>
          )}
          <button type="button" class="close" aria-label="Dismiss" onClick={() => notify(undefined)}>
            ×
          </button>
        </div>
      )}
    </div>
  );
}

interface Attempt {
  readonly result: unknown;
}

/** Shows a message instead of children that fail to render, until `result` changes. */
export class ErrorBoundary extends Component<Attempt, { readonly failed?: Attempt & { readonly error: unknown } }> {
  override componentDidCatch(error: unknown): void {
    this.setState({ failed: { result: this.props.result, error } });
  }

  override render(): ComponentChildren {
    const { failed } = this.state;
    if (failed === undefined || failed.result !== this.props.result) return this.props.children;
    return <p class="empty wrong">This result cannot be shown: {messageOf(failed.error)}</p>;
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
