#!/usr/bin/env bash
# Sourced by other scripts. Creates $root, a fresh chroot of this machine's OS release.
# $MIRROR replaces the default mirror of debootstrap.
[ "$(id -u)" = 0 ] || { echo "${0##*/}: debootstrap needs root" >&2; exit 1; }
work=$(mktemp -d)
root=$work/root
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'echo "line $LINENO fails" >&2; exit 1' ERR

quietly() { "$@" >"$work/log" 2>&1 || { tail -n 30 "$work/log" >&2; return 1; }; }
# Mounts and processes end with the command. Network namespaces need a root that is a mount point.
inside() {
  # shellcheck disable=SC2016  # The inner shell expands these.
  unshare --fork --pid --kill-child --mount sh -ec 'mount --bind "$0" "$0"
    mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"; mount --rbind /sys "$0/sys"
    exec chroot "$0" "$@"' "$root" \
    env -i PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    bash -e -o pipefail -c "cd /tmp; $1; exit"
}
show() { echo "\$ $1"; inside "$1"; }

release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
components=main
! grep -qx ID=ubuntu /etc/os-release || components=main,universe
echo "\$ debootstrap $release"
quietly debootstrap --variant=minbase --components=$components "$release" "$root" \
  ${MIRROR:+"$MIRROR"}
cp /etc/hosts "$root/etc"
