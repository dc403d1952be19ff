#!/bin/sh
# Puts a host of a province on this machine, or changes it there.
# It may be run again at any time. As root it makes a service of systemd; as somebody
# else, without systemd, or with a program named in QIANMA (for trials), it starts the
# processes itself.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
host=@HOST@
data=@FOLDER@
lock=$data/supervisor.lock

fail() {
	echo "$*" >&2
	exit 1
}

service=
if [ -z "${QIANMA:-}" ] && [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ]; then service=yes; fi

# The service takes the folder for itself, with all that is in it.
if [ "$service" ] && [ ! -d "$data/parcels" ]; then
	for file in "$data"/*; do
		case ${file##*/} in
		'*' | lost+found | logs | restored | held) ;;
		*) fail "$data holds files of somebody else, such as $file: name an empty folder in province.yaml" ;;
		esac
	done
fi

# An empty disk learns that the province has had facts: without them it shows nobody as green.
if [ -d "$here/held" ] && [ ! -d "$data/parcels" ]; then
	mkdir -p "$data"
	cp -R "$here/held" "$data/"
fi

installed=
unpack() {
	for package in "$1"/*.deb "$1"/*.rpm "$1"/*.tar.gz; do
		[ -e "$package" ] || continue
		# Beside another installation it would not be what runs.
		case $package in *.tar.gz) place=/usr/local/bin/qianma ;; *) place=/usr/bin/qianma ;; esac
		if [ -z "${QIANMA:-}" ] && has=$(command -v qianma) && ! [ "$has" -ef "$place" ]; then
			fail "$has would go on running beside ${package##*/}: name a package of its kind, or remove it with its lib/qianma first"
		fi
		case $package in
		*.deb) dpkg -i "$package" ;;
		*.rpm) rpm -U --replacepkgs --oldpackage "$package" ;;
		*) tar -xzf "$package" -C /usr/local --strip-components=1 ;;
		esac
		installed=yes
	done
}
PATH=$PATH:/usr/local/bin # sudo may have taken it out
unpack "$here"
if [ -z "${QIANMA:-}" ] && ! command -v qianma >/dev/null; then unpack "$here/spare"; fi
qianma=${QIANMA:-$(command -v qianma)} || fail "qianma is not installed here: put its package into this folder, or run apply with --package"

# A unit's limits reach only a new supervisor, so the unit is installed before the supervisor is replaced.
if [ "$service" ]; then
	unit=/etc/systemd/system/qianma.service
	if [ -e $unit ] || ! cmp -s "$here/qianma.service" /usr/lib/systemd/system/qianma.service; then
		wanted=$(sed "s|/usr/bin/qianma|$qianma|" "$here/qianma.service")
		[ "$wanted" = "$(cat $unit 2>/dev/null)" ] || installed=yes
		printf '%s\n' "$wanted" >$unit
	fi
	systemctl daemon-reload
fi

running=
if [ -e "$lock" ] && ! flock -n "$lock" true; then running=yes; fi
if [ "$running" ] && [ "$installed" ]; then # it leaves its processes to the new one
	kill -USR1 "$(cat "$lock")" || true
	flock -w 60 "$lock" true || fail "the supervisor of $data does not make room for the new one"
	running=
fi

if [ "$service" ]; then
	id qianma >/dev/null 2>&1 || useradd --system --user-group --home-dir "$data" --shell /usr/sbin/nologin qianma
	install -d -m 0700 -o qianma -g qianma "$data"
	"$qianma" host --data "$data" --take "$here/parcel"
	# Running stores delete files meanwhile, so only the delivery has to succeed.
	chown -Rf --from=root:root qianma:qianma "$data" || chown -R qianma:qianma "$data/parcels"
	systemctl enable --now qianma
else
	"$qianma" host --data "$data" --take "$here/parcel"
	[ "$running" ] || "$qianma" host --data "$data" --detach
fi
echo "host $host runs"
