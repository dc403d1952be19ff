// What a nurse can do and see at a booth.
import { Device, MOMENT } from "./device";
import { Nucleic, pseudonymOf } from "./nucleic";

/** Returns a valid resident number. Its last four characters differ for each n below 1,000. */
export function resident(n: number): string {
  const number = `52990019800101${String(n).padStart(3, "0")}`;
  const sum = [7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2].reduce(
    (sum, weight, i) => sum + weight * Number(number[i]),
    0,
  );
  return number + "10X98765432"[sum % 11];
}

export const tailOf = (scanned: string) => scanned.slice(-4);
export const personOf = (scanned: string) =>
  scanned.startsWith("p_") ? scanned : pseudonymOf({ document: { number: scanned } });

export class Booth extends Device {
  constructor(
    public nucleic = new Nucleic(),
    random?: () => number,
  ) {
    super("booth", ["booth"], nucleic.serve, random);
    this.storage.set("booth", JSON.stringify({ site: "unit-1", operator: "n-17" }));
  }

  get said() {
    return this.$("said").textContent;
  }

  async scan(...texts: string[]) {
    for (const text of texts) {
      this.$("text").value = text;
      this.$("take").fire("submit");
      await this.wait(MOMENT);
    }
  }

  async choose(id: string, value: string) {
    this.$(id).value = value;
    this.$(id).fire("change");
    await this.wait(MOMENT);
  }

  async go(view: string) {
    this.run(`nav.go("${view}")`);
    await this.wait(MOMENT);
  }

  /** Opens a tube in Today's tubes, and returns its rows. */
  async rowsOf(code: string) {
    await this.go("tubes");
    const link = this.button(code, this.$("day"));
    link?.click();
    return link ? this.$("chosen").querySelectorAll("tr") : [];
  }

  /** Presses a button in a person's row, and reports whether it was there. */
  async pressInRow(code: string, scanned: string, label: string) {
    const row = (await this.rowsOf(code)).find((row) => row.textContent.includes(`…${tailOf(scanned)}`));
    const button = row && this.button(label, row);
    button?.click();
    await this.wait(MOMENT);
    return Boolean(button);
  }

  /** Restores the network, and waits until the page has nothing more to send. */
  async settle() {
    this.setNetwork("up");
    const isOwed = `queue.entries.some((e) => e.state === "here" || e.state === "safe")`;
    for (let seconds = 0; seconds < 600 && this.run(isOwed); seconds++) await this.wait(1000);
  }

  /** Returns "TUBE tail" for each person whom the page has in a tube. */
  shown(): string[] {
    return [...this.run(`allTubes().flatMap((t) => everybodyIn(t).map((p) => t.code + " " + p.tail))`)].sort();
  }

  /** Returns the same for the province. scanned is all that may have been scanned. */
  held(scanned: string[]): string[] {
    const tail = (person: string) => tailOf(scanned.find((text) => personOf(text) === person) ?? "none");
    return [...this.nucleic.tubes.keys()]
      .flatMap((code) => this.nucleic.livePeople(code).map((m) => `${code} ${tail(m.person)}`))
      .sort();
  }
}
