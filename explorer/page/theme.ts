/** Light or dark: as the system has it, until the visitor chooses. */
import { effect, signal } from "@preact/signals";
import { store, stored } from "./site.ts";

const system = matchMedia("(prefers-color-scheme: dark)");
const preferred = (): string => stored("theme") ?? (system.matches ? "dark" : "light");

export const theme = signal(preferred());
system.addEventListener("change", () => (theme.value = preferred()));
effect(() => {
  document.documentElement.dataset["theme"] = theme.value;
});

export function switchTheme(): void {
  theme.value = theme.value === "dark" ? "light" : "dark";
  store("theme", theme.value);
}
