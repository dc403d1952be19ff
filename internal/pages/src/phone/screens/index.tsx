// The components of the chunk "screens".

import { DataCopy } from "./copy";
import { readPhoto } from "./photo";
import { showSlots } from "./slot-picker";
import { Tests } from "./tests";
import { Trips } from "./trips";
import { Vaccinations } from "./vaccinations";

Object.assign(screenComponents, { copy: DataCopy, records: Tests, trips: Trips, vaccines: Vaccinations });

// What site/booking.js and the main bundle call.
Object.assign(window, { readPhoto, showSlots });
