// Line icons on a grid of 24 units.
const PATHS = {
  scan: "M3 8V4h5M16 4h5v4M21 16v4h-5M8 20H3v-4M3 12h18",
  testing: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h3v3M20 14v6h-6",
  records: "M7 3h10M9 3v15a3 3 0 0 0 6 0V3M9 12h6",
  vaccines: "M17 3l4 4M19 5l-3 3M12 4l8 8M13 6l-8 8v5h5l8-8M5 19l-2 2M9 11l2 2",
  trips: "M21 3l-7 18-3-8-8-3z",
  booking: "M4 5h16v16H4zM4 10h16M8 3v4M16 3v4M9 15l2 2 4-4",
  areas: "M12 22l-6-8a7.5 7.5 0 1 1 12 0zM12 6v4M12 13v.1",
  declare: "M8 5H5v16h14V5h-3M8 3h8v4H8zM12 11v6M9 14h6",
  travel: "M5 7h14v12H5zM9 7V3h6v4M8 19v2M16 19v2M10 11v4M14 11v4",
  vehicles: "M5 17H2V5h12v12H9M14 9h5l3 4v4h-2M5 18a2 2 0 1 0 0-.1M16 18a2 2 0 1 0 0-.1",
  visits: "M3 10l2-6h14l2 6zM5 10v10h14V10M10 20v-6h4v6",
  help: "M12 21l-8-9a5 5 0 0 1 8-6 5 5 0 0 1 8 6z",
  appeal: "M3 4h18v13H10l-4 4v-4H3zM12 7v4M12 14v.1",
  why: "M3 12a9 9 0 1 0 0-.1M12 11v6M12 7v.1",
  outbreaks: "M3 9h5l9-5v16l-9-5H3zM7 15v5M21 10v4",
  me: "M8 7a4 4 0 1 0 0-.1M4 21a8 7 0 0 1 16 0",
  apply: "M3 5h18v14H3zM7 10h3v4H7zM14 10h3M14 14h3",
  print: "M7 8V3h10v5M7 17H3V8h18v9h-4M7 13h10v8H7z",
  consents: "M12 3l8 3v6q0 6-8 9-8-3-8-9V6zM9 12l2 2 4-4",
  looks: "M2 12q10-14 20 0-10 14-20 0M9 12a3 3 0 1 0 0-.1",
  copy: "M12 3v12M7 10l5 5 5-5M4 17v4h16v-4",
  devices: "M6 2h12v20H6zM11 18h2",
  add: "M12 5v14M5 12h14",
  back: "M15 4l-8 8 8 8",
};

export type IconName = keyof typeof PATHS;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d={PATHS[name]} />
  </svg>
);
