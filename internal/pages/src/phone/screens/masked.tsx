/** From site/parts.js. */
declare const ui: { t(key: string): string };

/** Says what the session may not see, and what to do about it. */
export const Masked = ({ what }: { what: string }) => (
  <p class="hint">
    {what}
    {ui.t("seeAll")}
  </p>
);
