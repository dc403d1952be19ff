// Reads a poster from a photo, for web views that offer no live camera.

/** From site/scan.js. */
declare function reader(): Promise<(frame: CanvasImageSource) => Promise<string>>;

export async function readPhoto(photo: File): Promise<string> {
  // The page's content security policy allows images from data: URLs, and none from blob: URLs.
  const file = new FileReader();
  await new Promise((settle) => Object.assign(file, { onloadend: settle }).readAsDataURL(photo));
  const image = new Image();
  await new Promise((settle) => Object.assign(image, { onload: settle, onerror: settle, src: file.result ?? "" }));
  const read = await reader();
  const text = await read(Object.assign(image, { videoWidth: image.width, videoHeight: image.height })).catch(() => "");
  if (!text) throw trouble("refused", { code: "not_scanned" });
  return text;
}
