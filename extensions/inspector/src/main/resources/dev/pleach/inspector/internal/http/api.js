// Sends requests to the node, keeps the token, and shows failures.
import { $ } from './dom.js';

const SILENCE_MILLIS_MAX = 25_000;

// The inspector of the npm package shows this page in a frame, and answers the requests instead of a node.
const source = window.frameElement?.pleachSource;

export const isPaused = () => document.hidden || Boolean(source?.isPaused);

let token = sessionStorage.getItem('token') ?? '';

class Refused extends Error {
  constructor(shown) {
    super('wrong token');
    this.shown = shown;
  }
}

// The node has rejected the content of a request, such as a filter.
export class InvalidRequest extends Error {}

export function setToken(value) {
  token = value;
  sessionStorage.setItem('token', token);
}

export async function post(path, body) {
  const shown = token;
  const answer = await fetch('v1/' + path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...(shown && { Authorization: 'Bearer ' + shown }) },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(SILENCE_MILLIS_MAX),
  });
  if (answer.status === 401) throw new Refused(shown);
  if (!answer.ok) {
    const { error } = await answer.json().catch(() => ({}));
    if (answer.status === 400 && error) throw new InvalidRequest(error);
    throw new Error(error ?? `The request failed with HTTP status ${answer.status}. Is the node running?`);
  }
  return answer;
}

export async function ask(path, body = {}) {
  if (source) return source.ask(path, body).catch((e) => { throw e.isInvalidRequest ? new InvalidRequest(e.message) : e; });
  const answer = await post(path, body);
  const value = JSON.parse((await answer.text()) || '{}');
  if (value.$failure) throw new Error(value.$failure);
  return value;
}

export function errorMessage(e) {
  if (e instanceof Refused) return 'Wrong token.';
  return e instanceof TypeError || e.name === 'TimeoutError' ? 'The node or application does not answer. Is it running?' : e.message;
}

export async function guard(task) {
  try {
    await task();
    $('error').hidden = true;
  } catch (e) {
    const isRefused = e instanceof Refused;
    if (isRefused && e.shown !== token) return; // the user has entered another token in the meantime
    $('error').textContent = errorMessage(e);
    $('error').hidden = isRefused && !token;
    if (isRefused) {
      token = '';
      sessionStorage.removeItem('token');
      $('invite').close();
      $('diagnosis').close();
      $('user').close();
      $('main').hidden = true;
      $('enter').hidden = false;
      $('state').textContent = 'locked';
      $('self').textContent = '';
    }
  }
}
