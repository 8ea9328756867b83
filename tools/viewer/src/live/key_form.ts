// The form that sends SET and GET to a chosen node.
import { button, element, setText } from '../base/dom.ts';
import { errorMessage, getOrSet, type Member, type NodeReply } from './demo.ts';

/** Quotes a value, so that it cannot be mistaken for UI text. */
export function textOfValue(reply: NodeReply): string {
  return reply.text === null ? 'no such key' : `"${reply.text}"`;
}

function textOfAnswer(reply: NodeReply, writes: boolean): string {
  if (reply.outcome === 'ok') return writes ? 'OK' : textOfValue(reply);
  const failure = writes && reply.outcome === 'unknown' ? 'outcome unknown' : 'failed';
  return `${failure} (${reply.text})`;
}

function field(name: string, input: HTMLElement): HTMLElement {
  return element('div', {}, element('label', { for: input.id }, name), input);
}
function textInput(id: string, value: string): HTMLInputElement {
  const plain = { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' };
  return element('input', { id, value, maxlength: '256', ...plain });
}

export class KeyForm {
  private readonly key = textInput('box-key', 'x');
  private readonly value = textInput('box-value', '1');
  private readonly node = element('select', { id: 'box-node' });
  private readonly answer = element('p', { id: 'box-answer', role: 'status' });
  private requestCount = 0;
  readonly container = element(
    'form',
    { id: 'box', 'aria-label': 'Write and read' },
    element(
      'div',
      { class: 'fields' },
      field('Key', this.key),
      field('Value', this.value),
      field('Through', this.node),
      element('button', { type: 'submit', class: 'main' }, 'SET'),
      button('GET', () => this.ask()),
    ),
    this.answer,
  );

  constructor(private readonly onRequest: () => void) {
    this.container.addEventListener('submit', (event) => {
      event.preventDefault();
      void this.ask(this.value.value);
    });
  }

  /** Rebuilds the options only if the membership changed, so an open dropdown stays open. */
  update(nodes: Member[]): void {
    const ids = nodes.map((node) => String(node.id));
    if ([...this.node.options].map((option) => option.value).join() === ids.join()) return;
    const chosen = this.node.value;
    this.node.replaceChildren(...ids.map((id) => element('option', { value: id }, `n${id}`)));
    if (ids.includes(chosen)) this.node.value = chosen;
  }

  private async ask(value?: string): Promise<void> {
    const writes = value !== undefined;
    const ask = ++this.requestCount;
    const asked = `${writes ? 'SET' : 'GET'} through n${this.node.value}`;
    const show = (text: string, outcome: string) => {
      if (ask !== this.requestCount) return; // Superseded by a later request.
      setText(this.answer, `${asked}: ${text}`);
      this.answer.dataset.outcome = outcome;
    };
    this.onRequest();
    show('waiting ...', 'waits');
    try {
      const reply = await getOrSet(this.node.value, this.key.value, value);
      show(textOfAnswer(reply, writes), reply.outcome);
    } catch (error) {
      show(errorMessage(error), 'failed');
    }
  }
}
