// Reads the node's events, and reconnects. Uses fetch, because EventSource cannot send the key of the session.

const SILENCE_MILLIS = 3000;
const GIVE_UP_MILLIS = 15000;
const RETRY_MILLIS = 1000;

/** Passes `{name, data, at}` to `emit`, also with the names 'lost' and 'logout'. Returns a function that stops it. */
export function openStream(key, emit) {
  let isOpen = true;
  let connection;
  let timers = [];

  function expectData() {
    timers.forEach(clearTimeout);
    timers = [
      setTimeout(() => emit({ name: 'lost' }), SILENCE_MILLIS),
      setTimeout(() => connection.abort(), GIVE_UP_MILLIS),
    ];
  }

  function stop() {
    isOpen = false;
    timers.forEach(clearTimeout);
    connection.abort();
  }

  async function read() {
    const url = new URL('../../api/v1/events', import.meta.url);
    const response = await fetch(url, { headers: { 'X-Quorate': key }, signal: connection.signal });
    if (response.status === 401) {
      stop();
      emit({ name: 'logout' });
    }
    if (!response.ok) return;
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      expectData();
      const events = (rest + chunk.value).split('\n\n');
      rest = events.pop();
      for (const event of events) {
        const [, name, data] = event.match(/^event: (\w+)\ndata: (.*)$/s);
        emit({ name, data: JSON.parse(data), at: Date.now() });
      }
    }
  }

  function retry() {
    if (!isOpen) return;
    emit({ name: 'lost' });
    timers.push(setTimeout(connect, RETRY_MILLIS));
  }

  function connect() {
    connection = new AbortController();
    expectData();
    read().then(retry, retry);
  }

  connect();
  return stop;
}
