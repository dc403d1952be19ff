// What has become of the messages to the people of a list or a search.

import type { operations } from "@api/display";
import { useLayoutEffect, useState } from "preact/hooks";
import { catalogue } from "../shared/catalogue";

type Counts = operations["countMessages"]["responses"][200]["content"]["application/json"];

const t = catalogue(
  {
    title: "短信或微信通知：",
    off: "本省未接通短信或微信通知。本人打开健康码时才会看到。",
    unknown: "暂时查不到通知是否已发出。",
    notYet: "尚未发出",
    refresh: "刷新",
    sent: (people: number) => `已发送 ${people} 人`,
    waiting: (people: number) => `待发送 ${people} 人`,
    no_telephone: (people: number) => `没有手机号 ${people} 人`,
    failed: (people: number) => `发送失败 ${people} 人`,
  },
  {
    title: "Messages: ",
    off: "The province sends no messages. People learn of this when they open their code.",
    unknown: "Whether messages were sent cannot be read now.",
    notYet: "none sent yet",
    refresh: "Refresh",
    sent: (people) => `${people} sent`,
    waiting: (people) => `${people} waiting`,
    no_telephone: (people) => `${people} with no telephone`,
    failed: (people) => `${people} failed`,
  },
);

const STATES = ["sent", "waiting", "no_telephone", "failed"] as const;

function describe(counts: Counts): string {
  if (!counts.enabled) return t.off;
  return t.title + (dotted(...STATES.map((state) => counts[state] > 0 && t[state](counts[state]))) || t.notYet);
}

export function Messages(about: { list?: string; search?: string }) {
  const [text, setText] = useState("");
  const load = () =>
    read<Counts>("/v1/messages", about)
      .then(describe, () => t.unknown)
      .then(setText);
  useLayoutEffect(() => void load(), []);
  return (
    <p class="messages" hidden={!text}>
      <span role="status">{text}</span>{" "}
      <button type="button" class="quiet" hidden={text === t.off} onClick={load}>
        {t.refresh}
      </button>
    </p>
  );
}
