// The components of the chunk "screens".

import { DataCopy } from "./copy";
import { Tests } from "./tests";
import { Vaccinations } from "./vaccinations";

Object.assign(screenComponents, { copy: DataCopy, records: Tests, vaccines: Vaccinations });
