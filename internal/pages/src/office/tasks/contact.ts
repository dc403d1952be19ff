// Who a task's person is. Only the officer in charge may ask, and each request is audited.

import type { operations } from "@api/display";
import type { Task } from "../classic";
import { isMine } from "./api";

export type Contact = operations["openContact"]["responses"][200]["content"]["application/json"];

const NOBODY: Contact = { phone: "", notes: [] };
const REQUESTS_AT_ONCE = 5;

export const isAboutNobody = (task: Task) => task.kind === "conflict" || task.kind === "stray";

export async function contactOf(task: Task): Promise<Contact> {
  if (isAboutNobody(task) || !passed.name) return NOBODY;
  try {
    return await write<Contact>("/v1/tasks/contact", { task: task.task, operator: me.operator });
  } catch (error) {
    if ((error as Trouble).code === "not_found") return NOBODY;
    throw error;
  }
}

const known = new Map<string, Contact>();

async function complete(task: Task) {
  const contact = known.get(task.task) ?? (await contactOf(task));
  if (!contact.incomplete) known.set(task.task, contact);
  Object.assign(task, { name: contact.name || contact.document?.number || task.name, phone: contact.phone });
}

/** Adds to the officer's own tasks what a worklist lacks: a guardian's telephone, and what was given with a swab. */
export async function completeContacts(tasks: Task[]) {
  const lacking = tasks.filter((task) => isMine(task) && !task.phone);
  while (lacking.length) await Promise.all(lacking.splice(0, REQUESTS_AT_ONCE).map(complete));
}
