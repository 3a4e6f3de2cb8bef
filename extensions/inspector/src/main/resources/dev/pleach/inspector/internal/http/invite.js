// Runs the dialog that creates an invite link.
import { ask, errorMessage } from './api.js';
import { $, copyText } from './dom.js';
import { databaseName } from './format.js';

let invitation = null; // the state of the invite dialog, or null if the dialog is closed

export function openInviteDialog(database) {
  invitation = { database };
  $('invite-form').reset();
  $('invite-title').textContent = 'Invite to ' + databaseName(database);
  $('invite-help').textContent = 'Treat the link as a password. ' + (database.closed
    ? 'The link adds one member, and expires after seven days.'
    : 'Anyone who has the link can read and write this database, and the link cannot be revoked.');
  showInvite({});
  $('invite').showModal();
}

function showInvite({ link = '', warning = '' }) {
  $('invite-link').textContent = link;
  $('invite-problem').textContent = warning;
  $('invite-problem').hidden = !warning;
  $('invite-terms').hidden = Boolean(link) || !invitation?.database.closed;
  $('invite-result').hidden = $('invite-copy').hidden = !link;
  $('invite-copy').textContent = 'Copy';
  $('invite-create').hidden = Boolean(link);
  $('invite-create').disabled = false;
  if (link) $('invite-copy').focus();
}

async function createInvite() {
  const requested = invitation;
  const terms = requested.database.closed ? { role: $('invite-role').value, name: $('invite-name').value } : {};
  $('invite-create').disabled = true;
  const result = await ask('page-invite', { database: requested.database.key, ...terms }).catch((e) => ({ warning: errorMessage(e) }));
  if (requested === invitation) showInvite(result);
}

// Removes the link from the page. The close event is asynchronous, so the dialog may already be open again.
function clearInvite() {
  if ($('invite').open) return;
  invitation = null;
  showInvite({});
}

$('invite-form').onsubmit = (event) => { event.preventDefault(); createInvite(); };
$('invite-copy').onclick = () => copyText($('invite-link'), $('invite-copy'));
$('invite-close').onclick = () => $('invite').close();
$('invite').onclose = clearInvite;
