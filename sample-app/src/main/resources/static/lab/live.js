// Receives the events of the server's real instances, and buffers them until the page shows them.

const MAX_WAITING = 5000;                                                 // more than the history that the server replays
const RETRY = 3000;

export class Live {
  now = 0;
  #onEvent;
  #events = [];
  #stream;
  #isDisconnected = false;
  #isReplaying = false;

  constructor(onEvent) { this.#onEvent = onEvent; }

  /** The first visitor starts the instances, which takes some seconds. */
  connect() {
    if (this.#stream) return;
    const stream = this.#stream = new EventSource('/lab/events');
    this.now = 0;
    stream.onopen = () => {
      this.#isDisconnected = false;
      this.#isReplaying = true;
      this.#events = [{ type: 'connected' }];
    };
    stream.onmessage = ({ data }) => {
      const event = JSON.parse(data);
      this.#events.push(event);
      if (this.#isReplaying && event.type === 'visitors') {
        this.#isReplaying = false;
        this.#events.push({ type: 'replayed' });
      }
      if (this.#events.length > MAX_WAITING) this.disconnect();           // playback was paused for too long
    };
    stream.onerror = () => {
      this.#isDisconnected = true;
      this.#isReplaying = false;
      this.#events.push({ type: 'disconnected' });
      if (stream.readyState === EventSource.CLOSED) setTimeout(() => this.#stream === stream && (this.disconnect(), this.connect()), RETRY);
    };
  }

  disconnect() {
    this.#stream?.close();
    this.#stream = undefined;
    this.#events = [];
  }

  /** Delivers the buffered events. Called for each frame, unless the visitor has paused playback. */
  advance(time) {
    this.connect();
    if (this.#isReplaying) return;                                      // the past appears at once
    if (!this.#isDisconnected) this.now = Math.max(time, this.#events.at(-1)?.at ?? 0);
    this.#events.splice(0).forEach(this.#onEvent);
  }

  /** Returns the error message if the request failed. */
  async post(path, body = {}) {
    try {
      const headers = { 'Content-Type': 'application/json' };
      const response = await fetch(`/lab${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
      const text = await response.text();                               // a response that is not read counts as cancelled
      return response.ok ? undefined : JSON.parse(text).detail;
    } catch {
      return 'The sample does not reply.';
    }
  }
}
