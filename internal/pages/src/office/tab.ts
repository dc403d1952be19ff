// What a tab returns to after a reload. The address must not name a person, because the browser's history keeps it.

const keyOf = (name: string) => `office/${me?.operator}/${name}`;

export function remember(name: string, value: unknown) {
  try {
    sessionStorage.setItem(keyOf(name), JSON.stringify(value ?? null));
  } catch {
    // Without storage, a reload shows the view's start.
  }
}

export function recall<Value>(name: string): Value | undefined {
  try {
    return JSON.parse(sessionStorage.getItem(keyOf(name)) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}
