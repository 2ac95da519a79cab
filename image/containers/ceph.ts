import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildLock } from '../build-lock.ts'
import { buildExtensionImage } from '../extensions.ts'
import { ROOT } from '../paths.ts'
import { unpack } from '../unpack.ts'
import { refresh } from './root.ts'
import { script } from './stand-ins.ts'

/** A layer for hosts in containers with the Ceph extension, and with two disks that are files. */
export const CEPH_LAYER = join(ROOT, 'build/containers/ceph')
export const CEPH_DISKS = ['sdb', 'sdc']
export const CEPH_DISK_BYTES = 8 * 1024 ** 3

const FIRST_PARTITION = 2 ** 20
/** Each volume group is a directory here, with a file for its volume. */
const GROUPS = '/var/lib/lab-groups'

const blockdevices = CEPH_DISKS.map(name => ({
  name,
  kname: name,
  path: `/dev/${name}`,
  serial: name,
  type: 'disk',
  size: CEPH_DISK_BYTES,
  rm: false,
  ro: false,
  // Ceph takes a file for a hard disk, and a pool refuses to mix the types.
  rota: true,
  'log-sec': 512,
  partn: null,
}))

const FILES = {
  'usr/lib/limiquantix/extension': script('[ "$1" != find ] || echo active'),
  'usr/bin/lsblk': script(`echo '${JSON.stringify({ blockdevices })}'`),
  'usr/sbin/udevadm': script('[ "$1" = settle ] || exec /usr/bin/udevadm "$@"'),
  'usr/sbin/lvm': script(`
    previous= group= disk= tag= untags= volume=
    for word; do
      case $previous:$word in
      --addtag:*) tag=$word ;;
      --deltag:*) untags="$untags $word" ;;
      --name:*) volume=$word ;;
      *:ceph-*) group=${GROUPS}/$word ;;
      *:/dev/*) disk=$word ;;
      esac
      previous=$word
    done
    case $1 in
    vgcreate) mkdir -p $group/tags && touch $group/tags/$tag && echo $disk >$group/disk ;;
    lvcreate) truncate --size ${CEPH_DISK_BYTES} $group/$volume && ln -sf $group /dev/ ;;
    vgchange)
      [ -z "$group" ] || ln -sf $group /dev/
      [ -z "$tag" ] || touch $group/tags/$tag
      for tag in $untags; do rm $group/tags/$tag; done ;;
    vgremove) rm -r $group ;;
    fullreport)
      for file in ${GROUPS}/*/disk; do
        [ -e $file ] || continue
        cd $(dirname $file)
        printf '{"vg":[{"vg_name":"%s","vg_tags":"%s",' $(basename $PWD) "$(ls tags | paste -sd,)"
        printf '"vg_size":0,"vg_free":0,"vg_extent_size":0,"vg_missing_pv_count":0}],'
        printf '"pv":[{"pv_name":"%s","pv_size":0}]}\\n' $(cat disk)
      done | { echo '{"report":['; paste -sd,; echo ']}'; } ;;
    esac`),
}

export async function prepareCephLayer(): Promise<void> {
  await using _ = await buildLock('extensions')
  const image = await buildExtensionImage()
  refresh(CEPH_LAYER, JSON.stringify([image, FILES]), layer => {
    unpack(image, FIRST_PARTITION, layer)
    for (const [path, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(layer, path)), { recursive: true })
      writeFileSync(join(layer, path), text, { mode: 0o755 })
    }
  })
}
