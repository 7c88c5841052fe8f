// The choice between light, dark, and the system's setting.

const STORAGE_KEY = "meerkat.theme";
const THEMES = ["system", "light", "dark"];

export function currentTheme() {
  return THEMES.find((theme) => theme === localStorage.getItem(STORAGE_KEY)) ?? "system";
}

export function applyTheme() {
  document.documentElement.dataset.theme = currentTheme();
}

export function switchTheme() {
  localStorage.setItem(STORAGE_KEY, THEMES[THEMES.indexOf(currentTheme()) + 1] ?? "system");
  applyTheme();
}
