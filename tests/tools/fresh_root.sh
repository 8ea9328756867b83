#!/usr/bin/env bash
# Installs, uses and purges the packages in a fresh chroot of this machine's OS release.
#
# usage: fresh_root.sh PACKAGES
#   PACKAGES   the directory that tools/package has filled
#
# It needs root, and `tools/setup fresh-root`.
#
# Exit: 0 pass, 1 fail.
set -euo pipefail
packages=$(readlink -f "${1:?usage: fresh_root.sh PACKAGES}")
# shellcheck source=tests/tools/new_root.sh
. "$(dirname "$(readlink -f "$0")")/new_root.sh"

install() {
  echo "\$ apt-get install $1"
  quietly inside "apt-get install -y --no-install-recommends $1"
}

echo '$ lintian'
lintian --allow-root --fail-on error "$packages"/*.deb

cp "$packages"/*.deb "$root/tmp"

# Nothing else is installed yet, so a missing dependency shows.
install './snowflk_*.deb'
show 'snowflk version'
show 'echo secret | snowflk password admin'
show 'snowflk sim run figure8 | tail -n 1'
show 'snowflk sim run /usr/share/doc/snowflk/scenarios/replication/figure8.json | tail -n 1'
show 'timeout --foreground --preserve-status -s INT 8 snowflk demo'
show 'snowflk demo --chaos 1 --for 3s | tail -n 1'

show 'test -s /etc/snowflk/node.yml; ! dpkg -S /etc/snowflk/node.yml'

install 'man-db systemd'
show 'man snowflk | sed -n 1,8p'
show 'man -w snowflk-sim-campaign-run'
# systemd-analyze only warns about unknown settings, so require empty output.
show 'systemd-analyze verify snowflk.service snowflk-bootstrap.service 2>&1 | diff /dev/null -'
show 'systemd-analyze security --offline=true --threshold=20 snowflk.service | tail -n 1'

install './libsnowflk-dev_*.deb g++ pkgconf'
# shellcheck disable=SC2016  # The shell in the root expands it.
show 'g++ -o counter /usr/share/doc/snowflk/examples/counter.cpp \
  $(pkg-config --cflags --libs snowflk)'
show './counter sim swarm --seeds 1..2 | tail -n 1'

# No systemd runs in the root, so this does what the service would do. The ports of the sample
# configuration may be in use on the machine, so the node gets its own network.
inside 'install -d -o snowflk -g snowflk -m 700 /var/lib/snowflk'
echo '$ snowflk serve --config /etc/snowflk/node.yml --bootstrap'
quietly unshare --net sh -c 'ip link set lo up && exec "$@"' - chroot --userspec=snowflk "$root" \
  timeout --foreground --preserve-status 3 snowflk serve --config /etc/snowflk/node.yml --bootstrap
inside 'find /var/lib/snowflk -type f -exec sha256sum {} + >sums'
show 'dpkg --purge snowflk libsnowflk-dev >/dev/null'
show 'test ! -e /usr/bin/snowflk; test ! -e /etc/snowflk; sha256sum --check sums'
echo "the packages work in a fresh root"
