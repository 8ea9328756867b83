// A notification bar for errors, and for simulator progress with a Stop button.
import { button, element, setText } from '../base/dom.ts';

const PATIENCE = 400; // milliseconds before progress is shown
const LETTERS_MAX = 500;

export class Notice {
  private readonly text = element('span');
  private readonly end = button('', () => (this.works ? this.stop() : this.hide()));
  private readonly place = element(
    'div',
    { id: 'notice', role: 'alert', hidden: '' },
    this.text,
    this.end,
  );
  private works = false;

  constructor(private readonly stop: () => void) {
    document.body.append(this.place);
  }

  say(text: string, works = false): void {
    this.works = works;
    setText(this.text, text.slice(0, LETTERS_MAX));
    setText(this.end, works ? 'Stop' : 'Close');
    this.place.hidden = false;
  }
  hide(): void {
    this.place.hidden = true;
    this.works = false;
  }

  /** Shows the error of `work`, if it fails. Returns whether it has succeeded. */
  async during(work: () => Promise<void>): Promise<boolean> {
    const timer = setTimeout(() => this.place.hidden && this.say('Simulating ...', true), PATIENCE);
    try {
      await work();
      if (this.works) this.hide();
      return true;
    } catch (error) {
      this.say(`Failed: ${(error as Error).message}.`);
      return false;
    } finally {
      clearTimeout(timer);
    }
  }
}
