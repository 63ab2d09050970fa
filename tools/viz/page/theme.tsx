/** The colour scheme follows the system preference until the user overrides it. */
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

type Theme = "light" | "dark";
/** The documentation site stores its choice here, and hosts both the playground and the pages of the samples. */
const KEY = "vitepress-theme-appearance";

export function ThemeSwitch(): JSX.Element {
  const [chosen, choose] = useState<Theme | undefined>(remembered);
  useLayoutEffect(() => {
    if (chosen === undefined) return;
    document.documentElement.dataset["theme"] = chosen;
    remember(chosen);
  }, [chosen]);
  const isDark = (chosen ?? preferred()) === "dark";
  return (
    <button
      type="button"
      class="theme"
      aria-pressed={isDark}
      title={isDark ? "Light" : "Dark"}
      aria-label="Dark theme"
      onClick={() => choose(isDark ? "light" : "dark")}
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

/** Reads the stored theme. Browsers may deny storage to pages opened from disk. */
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
    // Without storage, the choice lasts until the page is closed.
  }
}
