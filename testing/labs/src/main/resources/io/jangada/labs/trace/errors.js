"use strict";
// Must be loaded first, so that later errors are shown in the page and not only in the console.
function showError(text) {
  const box = document.getElementById("error");
  box.hidden = false;
  box.textContent = "The page could not draw the run: " + text;
}
window.addEventListener("error", event => showError(event.message + " (line " + event.lineno + ")"));
window.addEventListener("unhandledrejection", event => showError(String(event.reason)));
