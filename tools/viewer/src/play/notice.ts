// A notification bar for errors, and for simulator progress with a Stop button.
import { button, element, setText } from '../base/dom.ts';

const PROGRESS_DELAY_MS = 400; // milliseconds before progress is shown
const CHARACTERS_MAX = 500;

export class Notice {
  private readonly text = element('span');
  private readonly end = button('', () => (this.isBusy ? this.stop() : this.hide()));
  private readonly container = element(
    'div',
    { id: 'notice', role: 'alert', hidden: '' },
    this.text,
    this.end,
  );
  private isBusy = false;

  constructor(private readonly stop: () => void) {
    document.body.append(this.container);
  }

  showStatus(text: string, isBusy = false): void {
    this.isBusy = isBusy;
    setText(this.text, text.slice(0, CHARACTERS_MAX));
    setText(this.end, isBusy ? 'Stop' : 'Close');
    this.container.hidden = false;
  }
  hide(): void {
    this.container.hidden = true;
    this.isBusy = false;
  }

  /** Shows the error of `work`, if it fails. Returns whether it has succeeded. */
  async during(work: () => Promise<void>): Promise<boolean> {
    const timer = setTimeout(
      () => this.container.hidden && this.showStatus('Simulating ...', true),
      PROGRESS_DELAY_MS,
    );
    try {
      await work();
      if (this.isBusy) this.hide();
      return true;
    } catch (error) {
      this.showStatus(`Failed: ${(error as Error).message}.`);
      return false;
    } finally {
      clearTimeout(timer);
    }
  }
}
