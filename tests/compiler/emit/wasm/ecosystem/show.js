// Prints a line in Node.js. In a browser, adds it to the page for `browse` (harness/browser.inc).
export const show = (text) => {
  if (typeof document === 'undefined') return console.log(text)
  document.body.appendChild(document.createElement('pre')).textContent = `SEEN ${text}`
}
