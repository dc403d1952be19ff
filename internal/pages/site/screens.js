// The phone's screens, by the names in src/phone/texts.ts. Chunks add theirs when they are loaded.
"use strict";

const screenComponents = {}; // Preact components
const screens = {};          // of classic scripts: (box, person) => a promise, called at each opening

const runsPlaces = () => doors.list.some((d) => d.subsystem === "places");
