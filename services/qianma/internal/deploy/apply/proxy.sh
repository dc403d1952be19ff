#!/bin/sh
# Installs the folder nginx beside this script as the proxy's configuration. nginx tests a
# copy first, so a configuration that it rejects never replaces the one that works.
# With a ticket.key beside it, the script only rotates the keys of session tickets.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
PATH=$PATH:/usr/sbin:/usr/local/sbin
trap 'rm -rf "$here/trial"' EXIT

fail() {
	echo "$*" >&2
	exit 1
}

install_nginx() {
	if command -v apt-get >/dev/null; then
		export DEBIAN_FRONTEND=noninteractive
		apt-get install -qq nginx || { apt-get update -qq && apt-get install -qq nginx; }
	else
		yum install -q -y nginx
	fi
}

workers() {
	grep -ls "^PPid:[[:space:]]*$(cat /run/nginx.pid)\$" /proc/[0-9]*/status || true
}

# nginx -s reload only sends a signal. The master starts new workers if it accepts the files.
reload() {
	before=$(workers)
	nginx -s reload
	for _ in $(seq 50); do
		if workers | grep -qvxF "$before"; then return; fi
		sleep 0.2
	done
	fail "nginx refused to reload, and serves its old configuration: $(grep -F '[emerg]' /var/log/nginx/error.log | tail -n 2)"
}

# can_bind ADDRESS. Without ip, nginx -t decides.
can_bind() {
	case $1 in *:*) family=ipv6 ;; *) family=ipv4 ;; esac
	[ "$(sysctl -n "net.$family.ip_nonlocal_bind" 2>/dev/null)" = 1 ] || ! command -v ip >/dev/null ||
		ip route get "$1" 2>/dev/null | grep -q '^local '
}

# All proxies of a carrier get one file with its reserved addresses, and each can bind only its own.
keep_own_listeners() {
	reserved=$(sed -n 's/^listen \[\{0,1\}\([0-9a-f.:]*\)\]\{0,1\}:[0-9]* .*/\1/p' "$1" | grep -vxF :: || true)
	own=
	for address in $reserved; do
		if can_bind "$address"; then own=$address; else sed -i "/^listen \[\{0,1\}$address\]\{0,1\}:[0-9]* /d" "$1"; fi
	done
	[ -z "$reserved" ] || [ -n "$own" ] ||
		fail "this machine has none of the reserved addresses: add its own to proxy.reserved, or set ip_nonlocal_bind=1 for a floating address"
}

# The previous key only opens tickets. The key before it is overwritten, and has no other copy.
rotate_tickets() {
	[ -d "$live/qianma" ] || fail "this proxy has no configuration yet"
	tickets=$live/qianma/tickets
	umask 077
	mkdir -p "$tickets"
	[ -e "$tickets/current.key" ] || cp "$here/ticket.key" "$tickets/current.key"
	cp "$tickets/current.key" "$tickets/new"
	mv "$tickets/new" "$tickets/previous.key"
	cp "$here/ticket.key" "$tickets/new"
	mv "$tickets/new" "$tickets/current.key"
	printf 'ssl_session_ticket_key qianma/tickets/%s.key;\n' current previous >"$tickets/new"
	mv "$tickets/new" "$tickets/keys.conf"
	if nginx -s reopen 2>/dev/null; then reload; fi
	echo "replaced the key of session tickets"
}

[ -e "$here/ticket.key" ] || command -v nginx >/dev/null || install_nginx || fail "nginx could not be installed: install your distribution's package"
main=$(nginx -V 2>&1 | sed -n 's/.*--conf-path=\([^ ]*\).*/\1/p')
[ -f "$main" ] || fail "nginx -V names no configuration file: use your distribution's nginx"
live=${main%/*}

if [ -e "$here/ticket.key" ]; then
	rotate_tickets
	exit
fi

user=$(sed -n 's/^[[:space:]]*user[[:space:]]\{1,\}\([^;]*\);.*/\1/p' "$main")
sed -i "s/^user [^;]*;/user ${user:-nobody};/" "$here/nginx/nginx.conf"
keep_own_listeners "$here/nginx/qianma/admission.conf"

cp -RL "$live" "$here/trial" 2>/dev/null || true # nginx reports a dangling link if it matters
cp -R "$here/nginx/." "$here/trial/"
[ -e "$here/trial/qianma/https.pem" ] || fail "there is no certificate: put proxy.pem and proxy.key into secrets/ of the data directory"
nginx -t -q -c "$here/trial/nginx.conf"

# The marker outlasts an interruption between copying and reloading.
pending=$live/.qianma-reload
[ -e "$main.before-qianma" ] || cp "$main" "$main.before-qianma"
cd "$here/nginx"
for file in $(find . -type f); do
	if cmp -s "$file" "$live/$file"; then continue; fi
	touch "$pending"
	install -D -m "$(stat -c %a "$file")" "$file" "$live/$file.new"
	mv "$live/$file.new" "$live/$file"
done

if ! nginx -s reopen 2>/dev/null; then
	if [ -d /run/systemd/system ]; then systemctl enable -q --now nginx; else nginx; fi
	echo started
elif [ -e "$pending" ]; then
	reload
	echo reloaded
else
	echo unchanged
fi
rm -f "$pending"
