// Reloads a page whose script or style sheet did not arrive. It is a file of its own, so that it is not lost with them.

const MAX_ATTEMPTS = 6;

addEventListener("load", () => {
  const hasScript = !document.getElementById("unloaded");
  const hasStyles = getComputedStyle(document.documentElement).getPropertyValue("--paper") !== "";
  if (hasScript && hasStyles) return;
  // The history entry survives a reload, also where storage is forbidden.
  const attempts: number = history.state?.loadAttempts ?? 0;
  if (attempts >= MAX_ATTEMPTS) return;
  history.replaceState({ loadAttempts: attempts + 1 }, "");
  setTimeout(() => location.reload(), 2000 * 2 ** attempts * (0.5 + Math.random()));
});
