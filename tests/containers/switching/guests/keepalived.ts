import { execFileSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { uploadImage } from '../../../lib/upload.ts'
import { eventually, LONG, OUTSIDE } from '../../../system/routed-site.ts'
import { SHARED } from '../../lab/container.ts'
import type { ContainerHosts } from '../../lab/container-hosts.ts'
import { keepalivedConfig, keepalivedPath } from '../keepalived.ts'
import { type GuestSite, HTTP, PRIMARY } from './site.ts'

const VIRTUAL = '198.51.100.50'
const NODES = ['primary', 'secondary'] as const
type Node = (typeof NODES)[number]

const PROGRAM = 'usr/sbin/keepalived'
const LIBRARIES = 'usr/lib/x86_64-linux-gnu'
const LOADER = `${LIBRARIES}/ld-linux-x86-64.so.2`

/** Writes a disk image whose content is a tar archive of keepalived and the libraries that it loads. */
function packKeepalived(): string {
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: dirname(keepalivedPath()), encoding: 'utf8' })
  const libraries = run(LOADER, '--library-path', LIBRARIES, '--list', PROGRAM).match(/(?<==> )\S+/g) ?? []
  const [archive, disk] = [join(SHARED, 'keepalived.tar'), join(SHARED, 'keepalived.qcow2')]
  run('tar', '--create', '--dereference', `--file=${archive}`, PROGRAM, 'etc/keepalived', ...libraries)
  run('qemu-img', 'convert', '-f', 'raw', '-O', 'qcow2', archive, disk)
  return disk
}

/** Debian's keepalived in a guest on each host. */
export function guestKeepalivedStage(hosts: ContainerHosts, site: GuestSite): void {
  const { inGuest, passes } = site
  const holdsAddress = async (node: Node) => (await inGuest(node, 'ip address show dev eth0')).includes(VIRTUAL)
  const start = async (node: Node) =>
    expect(await inGuest(node, `/${LOADER} /${PROGRAM} --vrrp --no-syslog && echo started`)).toBe('started')

  async function install(node: Node, imageId: string) {
    await hosts.api.post(`/api/v1/vms/${node}/disks`, { sizeGiB: 1, imageId, bus: 'virtio' })
    // BusyBox's tar would read on to the end of the disk.
    const extract = 'dd if=/dev/vda bs=1M count=64 status=none | tar -xC / && echo extracted'
    await eventually(() => inGuest(node, extract)).toBe('extracted')
    const config = keepalivedConfig(VIRTUAL, node === 'primary' ? 200 : 100).replaceAll('\n', '\\n')
    await inGuest(node, `mkdir /run; printf '${config}' >/etc/keepalived/keepalived.conf`)
  }

  async function expectActive(node: Node) {
    await passes('client', OUTSIDE.floating, HTTP, node)
    for (const from of ['web', 'app'] as const) await passes(from, VIRTUAL, HTTP, node)
    await eventually(site.state).toMatchObject({
      virtualAddresses: [{ address: VIRTUAL, activeVmId: site.vmOf(node).id }],
    })
  }

  it('share an address with keepalived, which the router only reaches once it is declared', LONG, async () => {
    const image = await uploadImage(hosts.api, { name: 'keepalived', kind: 'disk', path: packKeepalived() })
    for (const node of NODES) await install(node, image.id)
    // `secondary` only releases the address if the advertisements from the other host reach it.
    for (const node of NODES.toReversed()) {
      await start(node)
      await eventually(() => holdsAddress(node)).toBe(true)
    }
    await eventually(() => holdsAddress('secondary')).toBe(false)
    await passes('web', PRIMARY, HTTP, 'primary')
    expect(await site.dial('web', VIRTUAL, 22)).toBe('')

    for (const node of NODES) {
      const path = `/api/v1/vms/${node}/nics/${site.vmOf(node).config.nics[0]?.id}`
      expect((await hosts.api.call('PATCH', path, { body: { addresses: [VIRTUAL] } })).status).toBe(200)
    }
    await site.change({ floatingIps: [{ address: OUTSIDE.floating, targetAddress: VIRTUAL }] })
    await expectActive('primary')
    await passes('secondary', VIRTUAL, HTTP, 'primary')
  })

  it('hand it to the other host and back, with its floating IP', LONG, async () => {
    await inGuest('primary', 'kill $(cat /run/keepalived.pid)')
    await expectActive('secondary')
    await eventually(() => inGuest('primary', 'test -e /run/keepalived.pid || echo ended')).toBe('ended')
    await start('primary')
    await expectActive('primary')
  })

  it('take it over from a VM that is stopped', LONG, async () => {
    await site.context.act(site.vmOf('primary').id, 'stop')
    await expectActive('secondary')
  })
}
