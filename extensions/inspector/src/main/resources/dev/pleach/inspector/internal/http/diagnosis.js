// Shows the diagnostic report. The node computes the report only on request, because that can read whole collections.
import { ask, errorMessage } from './api.js';
import { $, copyText, make } from './dom.js';

// Identifies the latest request, so that an earlier response cannot replace its report.
let requests = 0;

function show(text, state) {
  $('diagnosis-text').textContent = text;
  $('diagnosis-state').textContent = state;
  $('diagnosis-state').hidden = !state;
  $('diagnosis-text').hidden = $('diagnosis-copy').disabled = $('diagnosis-save').disabled = !text;
}

export async function openDiagnosis() {
  const mine = ++requests;
  show('', 'The node is examining its databases…');
  $('diagnosis').showModal();
  const [text, state] = await ask('page/diagnose').then((report) => [report.text, ''], (e) => ['', errorMessage(e)]);
  if (mine === requests) show(text, state);
}

$('diagnosis-copy').onclick = () => copyText($('diagnosis-text'), $('diagnosis-copy'));
$('diagnosis-save').onclick = () => {
  const href = URL.createObjectURL(new Blob([$('diagnosis-text').textContent], { type: 'text/plain;charset=utf-8' }));
  make('a', { href, download: 'pleach-diagnosis.txt' }).click();
  URL.revokeObjectURL(href);
};
$('diagnosis-close').onclick = () => $('diagnosis').close();
