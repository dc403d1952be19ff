// The phone draws its own QR codes: a picture costs a display a hundred times what a code does.
"use strict";

// drawQR is the picture as a data URI. Level Q survives a cracked screen.
function drawQR(text) {
  const square = leanQR.generate(text, { minCorrectionLevel: leanQR.correction.Q, modes: [leanQR.mode.alphaNumeric, leanQR.mode.ascii] });
  return square.toDataURL({ scale: 5, off: [255, 255, 255] });
}
