// The colours of terms and messages, for both themes.
export function isDark(): boolean {
  const chosen = document.documentElement.dataset.theme;
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

/** Neighbouring terms are far apart on the colour wheel. */
export function colourOfTerm(term: number, alpha = 1): string {
  return term === 0
    ? `rgba(140,140,140,${alpha})`
    : `hsla(${(term * 137.5) % 360},62%,66%,${alpha})`;
}

export interface Palette {
  back: string;
  line: string;
  text: string;
  soft: string;
  accent: string;
  bad: string;
  good: string;
}

/** The colours of the style sheet, as a canvas needs them. */
export function palette(): Palette {
  const probe = document.createElement('span');
  document.body.append(probe);
  const read = (name: string) => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const colours = {
    back: read('back'),
    line: read('line'),
    text: read('text'),
    soft: read('soft'),
    accent: read('accent'),
    bad: read('bad'),
    good: read('good'),
  };
  probe.remove();
  return colours;
}
