/** Light or dark: as the reader's system has it, until they say otherwise here. */
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

type Theme = "light" | "dark";
const KEY = "riven theme";

export function ThemeSwitch(): JSX.Element {
  const [chosen, choose] = useState<Theme | undefined>(remembered);
  useLayoutEffect(() => {
    if (chosen === undefined) return;
    document.documentElement.dataset["theme"] = chosen;
    remember(chosen);
  }, [chosen]);
  const isOpaqueTerm = (chosen ?? preferred()) === "dark";
  return (
    <button
      type="button"
      class="theme"
      aria-pressed={isOpaqueTerm}
      title={isOpaqueTerm ? "Light" : "Dark"}
      aria-label="Dark colours"
      onClick={() => choose(isOpaqueTerm ? "light" : "dark")}
    >
      <svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">
        <circle cx="9" cy="9" r="6.5" />
        <path d="M9,2.5a6.5,6.5 0 0 1 0,13z" />
      </svg>
    </button>
  );
}

function preferred(): Theme {
  return matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
}

/** Pages that are opened from a disk may not be allowed to remember anything. */
function remembered(): Theme | undefined {
  try {
    const theme = localStorage.getItem(KEY);
    return theme === "light" || theme === "dark" ? theme : undefined;
  } catch {
    return undefined;
  }
}

function remember(theme: Theme): void {
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // Then it is asked for again next time.
  }
}
