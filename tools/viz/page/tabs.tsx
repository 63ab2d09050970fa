import type { JSX } from "preact";

interface TabsProps<Tab> {
  readonly label: string;
  readonly tabs: readonly { readonly tab: Tab; readonly name: string; readonly key?: string }[];
  readonly current: Tab;
  readonly onChoose: (tab: Tab) => void;
}

/** Shows a row of buttons, of which one is pressed. */
export function Tabs<Tab extends string>({ label, tabs, current, onChoose }: TabsProps<Tab>): JSX.Element {
  return (
    <div class="tabs" role="group" aria-label={label}>
      {tabs.map(({ tab, name, key }) => (
        <button
          key={tab}
          type="button"
          aria-pressed={tab === current}
          title={key && `Shortcut: ${key}`}
          onClick={() => onChoose(tab)}
        >
          {name}
        </button>
      ))}
    </div>
  );
}
