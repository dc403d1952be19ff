# The hosts of a province and what they run. `qianma plan` shows what a change of this
# file would do, `qianma apply` does it.
province: guizhou
division: 520000          # GB/T 2260: restrictions of other provinces colour nobody here
# population: 38000000    # notes what is too small; `qianma plan --population 38000000` prints `memory` and more

folder: /var/lib/qianma   # where each host keeps its data
port: 7100                # each host uses this port and the 59 behind it, for the hosts and the gateways alone
ssh: root                 # who logs in to install a host; leave it out to do that by hand

# Three hosts a carrier: each may lose one and goes on. The carriers stand in different
# racks. Every host runs all subsystems unless it says `runs`. For more capacity, add hosts
# with `runs: [nucleic, display, middlestore], votes: false`. A code server runs beside each
# display, unless some hosts name `codeserver` under `runs`.
hosts:
  u1: {carrier: unicom, address: 10.188.1.11, rack: gy-a1, prefecture: guiyang}
  u2: {carrier: unicom, address: 10.188.1.12, rack: gy-a2, prefecture: guiyang}
  u3: {carrier: unicom, address: 10.188.1.13, rack: gy-a3, prefecture: guiyang, runs: [nucleic, vaccine, display, backbone]}
  m1: {carrier: mobile, address: 10.188.2.11, rack: zy-b1, prefecture: zunyi}
  m2: {carrier: mobile, address: 10.188.2.12, rack: zy-b2, prefecture: zunyi}
  m3: {carrier: mobile, address: 10.188.2.13, rack: zy-b3, prefecture: zunyi, runs: [nucleic, vaccine, display, backbone]}
