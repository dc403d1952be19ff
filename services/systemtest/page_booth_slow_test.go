//go:build system

package systemtest

// boothSlowDevice scans a tube's last person, the next tube and its first person while the device is still saving the
// first of these scans. The database stays busy until the later scans have run out of patience, or have started.
func (b *browser) boothSlowDevice(w *world) {
	b.signInBooth(w, w.url("unicom-display-1"), "booth-slow")
	b.holds("the booth is at work", `$("setup").hidden && time.base`)
	b.run(`$("pool").value = "5"; await take("SLOW-0001")`)
	for range 4 {
		b.run(`await take(%q)`, newResident().number)
	}
	b.run(`let isBusy = true;
		const entries = queue.db.transaction("entries", "readwrite").objectStore("entries");
		const occupy = () => { if (isBusy) entries.count().onsuccess = occupy; };
		occupy();
		const scans = [%q, "SLOW-0002", %q].map(take);
		setTimeout(() => { isBusy = false; }, HANGS); // it fires after the scans' own timers
		await Promise.all(scans)`, newResident().number, newResident().number)
	b.holds("each person is in the tube that was scanned before them", `tubeOf("SLOW-0001").people.length === 5 && tubeOf("SLOW-0002").people.length === 1`)
}
