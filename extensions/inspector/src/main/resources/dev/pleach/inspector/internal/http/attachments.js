// Shows attachments. The node offers previews only of raster images; other attachments appear as their type and size.
import { post } from './api.js';
import { badge, make } from './dom.js';
import { size } from './format.js';

const RETRY_MILLIS = 30_000;

const images = new Map(); // the promise of a blob URL for each image key
const requests = new WeakMap(); // the request for the image of each preview

// An image is requested when its preview scrolls into view.
const observer = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
    observer.unobserve(target);
    loadImage(target);
  }
});

// The content of an attachment can arrive later than its document.
function retryLater(key) {
  setTimeout(() => images.delete(key), RETRY_MILLIS);
}

async function loadImage(preview) {
  const request = requests.get(preview);
  if (!images.has(request.image)) {
    images.set(request.image, post('page/image', request).then((answer) => answer.blob()).then(URL.createObjectURL, () => retryLater(request.image)));
  }
  const src = await images.get(request.image);
  if (!src) {
    preview.textContent = preview.title + ' · not available';
    return;
  }
  const image = make('img', { src, alt: preview.title, onerror: () => { preview.textContent = preview.title + ' · invalid image'; } });
  preview.classList.remove('pending');
  preview.replaceChildren(image);
}

// Requests the missing images, and frees the images that are no longer on the page.
export function updateImages() {
  const previews = [...document.querySelectorAll('.attachment')];
  const used = new Set(previews.map((preview) => requests.get(preview).image));
  for (const [key, url] of images) {
    if (used.has(key)) continue;
    images.delete(key);
    url.then(URL.revokeObjectURL);
  }
  observer.disconnect();
  previews.filter((preview) => preview.classList.contains('pending')).forEach((preview) => observer.observe(preview));
}

// The owner is the database, collection and id of the document.
export function makeGallery(owner, { total, first }) {
  const figures = first.map(({ path, type, length, image }) => {
    const title = `${type} · ${size(length)}`;
    const preview = make('div', { className: image ? 'attachment pending' : 'attachment', title, textContent: title });
    requests.set(preview, { ...owner, image });
    return make('figure', {}, preview, make('figcaption', { className: 'id quiet', textContent: path }));
  });
  const more = total > first.length ? [badge(`${total - first.length} more`)] : [];
  return make('div', { className: 'gallery' }, ...figures, ...more);
}
