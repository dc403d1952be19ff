// As much of a DOM as the staff pages use, so that Node can run them whole.

type Listener = (event: object) => void;

export class Node {
  parentNode: Node | null = null;
  childNodes: Node[] = [];
  attributes: Record<string, string> = {};
  listeners: Record<string, Listener> = {};
  dataset: Record<string, string> = {};
  classList = { add() {}, contains: () => true };
  hidden = false;
  disabled = false;
  value = "";
  files: Blob[] = [];
  onclick: Listener | null = null;
  onchange: Listener | null = null;

  constructor(
    public localName: string,
    public data = "",
  ) {}

  get tagName() {
    return this.localName.toUpperCase();
  }
  get firstChild() {
    return this.childNodes[0] ?? null;
  }
  get nextSibling(): Node | null {
    const siblings = this.parentNode?.childNodes ?? [];
    return siblings[siblings.indexOf(this) + 1] ?? null;
  }
  get textContent(): string {
    return this.data + this.childNodes.map((child) => child.textContent).join("");
  }
  set textContent(text: string) {
    this.childNodes = [];
    this.appendChild(new Node("#text", text));
  }
  get isVisible(): boolean {
    return !this.hidden && (this.parentNode?.isVisible ?? true);
  }

  setAttribute(name: string, value: unknown) {
    this.attributes[name] = String(value);
    if (name.startsWith("data-")) this.dataset[name.slice(5)] = String(value);
    if (name === "hidden" || name === "disabled") this[name] = true;
    if (name === "value") this.value = String(value);
  }
  removeAttribute(name: string) {
    delete this.attributes[name];
  }
  appendChild(child: Node) {
    return this.insertBefore(child, null);
  }
  insertBefore(child: Node, next: Node | null) {
    child.remove();
    child.parentNode = this;
    this.childNodes.splice(next ? this.childNodes.indexOf(next) : this.childNodes.length, 0, child);
    return child;
  }
  removeChild(child: Node) {
    this.childNodes = this.childNodes.filter((other) => other !== child);
    child.parentNode = null;
  }
  remove() {
    this.parentNode?.removeChild(this);
  }
  addEventListener(type: string, listener: Listener) {
    this.listeners[type] = listener;
  }
  removeEventListener(type: string) {
    delete this.listeners[type];
  }
  focus() {}

  /** Calls this node's handlers. Events do not bubble. */
  fire(type: string) {
    const event = { type, target: this, currentTarget: this, preventDefault() {} };
    (Reflect.get(this, `on${type}`) as Listener | null)?.(event);
    this.listeners[type]?.call(this, event);
  }
  click() {
    if (!this.disabled) this.fire("click");
  }

  /** Knows the selectors `tag`, `[name]` and `[name=value]`. */
  querySelectorAll(selector: string, found: Node[] = []): Node[] {
    const [name, value] = selector.slice(1, -1).split("=");
    const visit = (node: Node) => {
      const hasAttribute = value ? node.attributes[name] === value : name in node.attributes;
      if (selector[0] === "[" ? hasAttribute : node.localName === selector) found.push(node);
      node.childNodes.forEach(visit);
    };
    this.childNodes.forEach(visit);
    return found;
  }
  querySelector(selector: string): Node | null {
    return this.querySelectorAll(selector)[0] ?? null;
  }
}

/** Parses the body of a page, whose tags are all closed but for input. */
export function documentOf(html: string) {
  const root = new Node("html");
  let open = root;
  for (const [, end, tag, attributes, text] of html.slice(html.indexOf("<body")).matchAll(/<(\/?)(\w+)([^>]*)>([^<]*)/g)) {
    if (end) {
      open = open.parentNode ?? root;
      continue;
    }
    const node = open.appendChild(new Node(tag));
    for (const [, name, value] of attributes.matchAll(/([\w-]+)(?:="([^"]*)")?/g)) node.setAttribute(name, value ?? "");
    if (tag === "option" && (!open.value || "selected" in node.attributes)) open.value = node.value || text;
    if (tag !== "input") open = node;
  }
  const found = new Map<string, Node | null>();
  const isAttached = (node?: Node | null): boolean => node === root || Boolean(node && isAttached(node.parentNode));
  return Object.assign(root, {
    body: root.firstChild,
    documentElement: root,
    createElement: (tag: string) => new Node(tag),
    createElementNS: (_: string, tag: string) => new Node(tag),
    createTextNode: (text: unknown) => new Node("#text", String(text)),
    getElementById(id: string) {
      if (!isAttached(found.get(id))) found.set(id, root.querySelector(`[id=${id}]`));
      return found.get(id) ?? null;
    },
  });
}
