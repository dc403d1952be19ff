// The office's views that are components. site/office.js navigates between all views.

import { SiteName } from "../shared/site-name";
import { applicationPanel } from "./application";
import { casePanel } from "./case";
import { actEvents, proposalsPanel, restrictPanel, tasksPanel, waitingDecision } from "./casework";
import { mount } from "./classic";
import { freshness } from "./freshness";
import { inboxView, refreshInbox } from "./inbox";
import { labsPanel } from "./labs";
import { ledgerPanel } from "./ledger";
import { Messages } from "./messages";
import { seemsRegister } from "./register/api";
import { registerView } from "./register/view";
import { sitesView } from "./sites";
import { recall, remember } from "./tab";
import { traceView } from "./trace";
import { unusualPanel } from "./unusual";

Object.assign(views, { inbox: inboxView, register: registerView, sites: sitesView, trace: traceView });
Object.assign(window, {
  actEvents,
  applicationPanel,
  casePanel,
  freshness,
  labsPanel,
  ledgerPanel,
  proposalsPanel,
  recall,
  refreshInbox,
  remember,
  restrictPanel,
  seemsRegister,
  tasksPanel,
  unusualPanel,
  waitingDecision,
  siteLine: (site: string) => mount(<SiteName site={site} />),
});
Object.assign(window, { messagesLine: (about: object) => mount(<Messages {...about} />) });
