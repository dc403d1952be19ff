// Reading codes with the camera, and answers that are heard and felt, for the pages
// of people who work standing. The page has #camera, #view, #video and #state.
"use strict";

// signal is heard and felt, for whoever looks at faces and not at the screen.
// A browser allows neither before somebody has touched the page.
let sound = null, touched = false;
for (const kind of ["pointerdown", "touchstart", "keydown"]) addEventListener(kind, () => { touched = true; });
function signal(kind) {
  if (!touched) return;
  if (navigator.vibrate) navigator.vibrate({ good: 60, ask: [120, 80, 120], bad: [400, 100, 400] }[kind]);
  const Audio = window.AudioContext || window.webkitAudioContext;
  if (!Audio) return;
  sound = sound || new Audio();
  ({ good: [[880, 0]], ask: [[520, 0], [520, 0.2]], bad: [[220, 0], [220, 0.25], [220, 0.5]] })[kind].forEach((note) => {
    const tone = sound.createOscillator(), loud = sound.createGain(), from = sound.currentTime + note[1];
    tone.frequency.value = note[0];
    loud.gain.value = 0.2;
    tone.connect(loud);
    loud.connect(sound.destination);
    tone.start(from);
    tone.stop(from + 0.15);
  });
}

// inTurn does one thing after the other, in the order in which they came: a late answer
// about one person must not stand for the next. A request that hangs holds nobody up for long.
// A slow write to the device is always awaited, because the next scan depends on its result.
const HANGS = 5000;
let turn = Promise.resolve(), isSaving = () => false;
function inTurn(what) {
  const hangs = () => new Promise((go) => setTimeout(go, HANGS)).then(() => isSaving() && hangs());
  turn = Promise.race([turn, hangs()]).then(what, what);
  return turn;
}

let stream = null, scanning = false, taking = null;

// scanWith gives take() whatever the camera reads.
function scanWith(take) {
  taking = take;
  $("camera").onclick = () => stream ? closeCamera() : openCamera();
}

function showCamera() {
  $("camera").textContent = spoken(stream ? T().cameraOff : T().camera);
  $("camera").setAttribute("aria-pressed", String(Boolean(stream)));
}

async function openCamera() {
  if (!navigator.mediaDevices) { $("state").textContent = spoken(T().secure); return; }
  try {
    stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: 1280 } } });
  } catch (e) { $("state").textContent = spoken(T().noCamera); return; }
  $("view").hidden = false;
  $("video").srcObject = stream;
  await $("video").play();
  showCamera();
  scan(await reader());
}

// reader finds the text of a code in a video frame: a QR code or the bars on a tube. Few
// browsers do so themselves; for the others our own parts are loaded.
async function reader() {
  const known = "BarcodeDetector" in window ? await BarcodeDetector.getSupportedFormats().catch(() => []) : [];
  if (known.indexOf("qr_code") >= 0 && known.indexOf("code_128") >= 0) {
    const own = new BarcodeDetector({ formats: ["qr_code", "code_128", "code_39"].filter((f) => known.indexOf(f) >= 0) });
    return (video) => own.detect(video).then((found) => found.length ? found[0].rawValue : "");
  }
  const decode = (await import("/page/qr/decode.js")).default, readBars = (await import("/page/bars.js")).readBars;
  const canvas = document.createElement("canvas"), pen = canvas.getContext("2d", { willReadFrequently: true });
  let before = "";
  return async (video) => {
    const scale = Math.min(1, 800 / Math.max(video.videoWidth, video.videoHeight, 1));
    canvas.width = Math.round(video.videoWidth * scale);
    canvas.height = Math.round(video.videoHeight * scale);
    if (!canvas.width) return "";
    pen.drawImage(video, 0, 0, canvas.width, canvas.height);
    const picture = pen.getImageData(0, 0, canvas.width, canvas.height);
    try { return decode(picture); } catch (e) { /* no QR code is in this frame */ }
    const bars = readBars(picture), sure = bars === before; // their check is weak: two frames have to agree
    before = bars;
    return sure ? bars : "";
  };
}

async function scan(read) {
  if (scanning) return;
  scanning = true;
  while (stream) {
    const text = await read($("video")).catch(() => "");
    if (text) await taking(text);
    await new Promise((next) => setTimeout(next, 120));
  }
  scanning = false;
}

// scanOnce shows the camera in a video until it reads a code, for half a minute at most.
async function scanOnce(video) {
  const camera = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } }).catch(() => Promise.reject(trouble("refused", { code: "not_scanned" })));
  try {
    Object.assign(video, { srcObject: camera, muted: true, hidden: false });
    await video.play();
    const read = await reader();
    for (const end = performance.now() + 30e3; video.isConnected && performance.now() < end; await new Promise((next) => setTimeout(next, 120))) {
      const text = await read(video).catch(() => "");
      if (text) return text;
    }
    throw trouble("refused", { code: "not_scanned" });
  } finally {
    for (const track of camera.getTracks()) track.stop();
    video.hidden = true;
  }
}

function closeCamera() {
  for (const track of stream.getTracks()) track.stop();
  stream = null;
  $("view").hidden = true;
  showCamera();
}
