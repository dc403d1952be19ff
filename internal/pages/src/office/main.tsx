// The office's views that are components. site/office.js navigates between all views.

import { SiteName } from "../shared/site-name";
import { applicationPanel } from "./application";
import { casePanel } from "./case";
import { mount } from "./classic";
import { inboxView, refreshInbox } from "./inbox";
import { labsPanel } from "./labs";
import { ledgerPanel } from "./ledger";
import { Messages } from "./messages";
import { sitesView } from "./sites";
import { traceView } from "./trace";
import { unusualPanel } from "./unusual";

Object.assign(views, { inbox: inboxView, sites: sitesView, trace: traceView });
Object.assign(window, {
  applicationPanel,
  casePanel,
  labsPanel,
  ledgerPanel,
  refreshInbox,
  unusualPanel,
  siteLine: (site: string) => mount(<SiteName site={site} />),
});
Object.assign(window, { messagesLine: (about: object) => mount(<Messages {...about} />) });
