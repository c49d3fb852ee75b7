// What the crate `pages` puts into the page before these modules.

interface Charts {
  show(panels: unknown, bands: unknown, marks: unknown): void;
  redraw(): void;
}

interface ChartOptions {
  label: string;
  from: number;
  to: number;
  cursor(x: number | null, clock: string, faults: { label: string }[]): void;
}

interface Window {
  panels?: Charts;
}

declare const DATA: {
  packs: string[];
  firstPack: number;
  /** Where `#bug=NAME` leads: a pack, and in the run's own the index of a failure. */
  bugs: { names: string[]; episode: number; failure: number | null; text: string }[];
  panels: unknown;
  bands: unknown;
  marks: unknown;
  start: number;
  end: number;
};
declare function Panels(host: HTMLElement, options: ChartOptions): Charts;
declare function zoomBar(host: HTMLElement, charts: () => Charts): void;
declare function themeButton(button: HTMLElement, redraw: () => void): void;
declare function visible(name: string, text: string): string;
