// Testing sites: the county of a site says whose its tubes are.
"use strict";

views.sites = () => ui.panel({ title: ui.t("openSite"), hint: ui.t("siteHint") }, inlineForm({
  id: "openSite", label: ui.t("openSite"), kind: "main",
  fields: { site: input("siteId"), name: input("siteName"), division: input("sitePlace", { required: /^\d{4}00$/.test(me.source) || wholeProvince() || !signIn.enforced() }) },
  run: async (v) => {
    await endpointsKnown;
    return outcome(await writeToBoth("/v1/sites", Object.assign(v, { division: codeOf(v.division), operator: me.operator }), "nucleic"));
  },
}));
