// Draws the saved code with its stamp. A first visit shows a live code, so this is in the chunk "rest".

import { stamped } from "./stamp";

let drawn = { text: "", picture: "" };

window.stampedPicture = (offline) => {
  if (!offline.secret) return undefined;
  const text = stamped(offline, time.now());
  if (drawn.text !== text) drawn = { text, picture: drawQR(text) }; // drawing is slow, and the page renders every second
  return drawn.picture;
};
